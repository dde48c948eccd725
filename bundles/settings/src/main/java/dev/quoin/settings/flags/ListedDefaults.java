package dev.quoin.settings.flags;

import dev.quoin.common.datadir.DataLayout;
import dev.quoin.gocompat.flags.FlagValueException;
import dev.quoin.gocompat.flags.Quoted;
import dev.quoin.gocompat.net.EtcdUrls;
import dev.quoin.gocompat.net.MemberList;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;

/** The defaults that follow from {@code --members} and {@code --name}. A flag that the user has set keeps its value. */
public final class ListedDefaults {
    private final Settings settings;

    public ListedDefaults(Settings settings) {
        this.settings = settings;
    }

    /** Sets the defaults, if there is a list. */
    public void apply() throws FlagValueException {
        if (!settings.listsMembers()) {
            return;
        }
        String peerUrl = ownUrl();
        boolean clientTls = !settings.text("cert-file").isEmpty() || settings.isOn("auto-tls");
        suggest("initial-advertise-peer-urls", List.of(peerUrl));
        suggest("advertise-client-urls", List.of(clientUrl(peerUrl, clientTls)));
        suggest("listen-peer-urls", bindable("initial-advertise-peer-urls"));
        suggest("listen-client-urls", bindable("advertise-client-urls"));
        suggest("auto-compaction-retention", Spellings.AUTO_RETENTION);
    }

    private String ownUrl() throws FlagValueException {
        MemberList list;
        try {
            list = MemberList.parse(String.join(",", settings.list("members")));
        } catch (FlagValueException e) {
            throw new FlagValueException("invalid --members: " + e.getMessage());
        }
        String name = settings.text("name");
        String url = (list.peerUrls().containsKey(name) ? list : formerEntry(name))
                .peerUrls()
                .get(name);
        if (url == null) {
            throw new FlagValueException(
                    "--name is " + Quoted.text(settings.text("name")) + ", but --members lists only "
                            + String.join(", ", list.peerUrls().keySet()));
        }
        return url;
    }

    /** A member that a shorter list leaves out keeps the URLs of its last entry, and votes until the cluster removes it. */
    private MemberList formerEntry(String name) {
        String directory = settings.text("data-dir").isEmpty() ? name + ".etcd" : settings.text("data-dir");
        try {
            return MemberList.parse(
                    Files.readString(Path.of(directory, DataLayout.MEMBER, DataLayout.SNAP, DataLayout.LISTED_AS)));
        } catch (IOException | InvalidPathException | FlagValueException e) {
            return MemberList.NONE;
        }
    }

    private String clientUrl(String peerUrl, boolean tls) throws FlagValueException {
        String url = MemberList.clientUrl(peerUrl, tls);
        if (settings.isExplicit("listen-client-urls")
                && !settings.isExplicit("advertise-client-urls")
                && !settings.list("listen-client-urls").contains(url)
                && !settings.list("listen-client-urls").contains(wildcard(url))) {
            throw new FlagValueException("--listen-client-urls lacks " + url
                    + ", the client URL that follows from --members; set --advertise-client-urls too");
        }
        return url;
    }

    /** A host name may resolve only later, or to a translated address, so its port is opened on all interfaces. */
    private List<String> bindable(String advertised) {
        return settings.list(advertised).stream()
                .map(url -> Constraints.isBindable(url) ? url : wildcard(url))
                .distinct()
                .toList();
    }

    private static String wildcard(String url) {
        return EtcdUrls.scheme(url) + "://0.0.0.0" + url.substring(url.lastIndexOf(':'));
    }

    private void suggest(String flag, Object value) {
        if (!settings.isExplicit(flag)) {
            settings.replace(flag, value);
        }
    }
}
