package dev.quoin.settings.flags;

import dev.quoin.common.datadir.DataLayout;
import dev.quoin.gocompat.flags.FlagValueException;
import dev.quoin.gocompat.flags.Quoted;
import dev.quoin.gocompat.net.EtcdUrls;
import dev.quoin.gocompat.net.MemberList;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The defaults that follow from {@code --members} and {@code --name}. A flag that the user has set keeps its value. */
public final class ListedDefaults {
    private static final String ALL_INTERFACES = "0.0.0.0";

    private final Settings settings;

    public ListedDefaults(Settings settings) {
        this.settings = settings;
    }

    /** Sets the defaults, if there is a list. */
    public void apply() throws FlagValueException {
        if (!settings.listsMembers()) {
            return;
        }
        advertise();
        suggest("listen-peer-urls", bindable("initial-advertise-peer-urls"));
        suggest("listen-client-urls", bindable("advertise-client-urls"));
    }

    /** Sets only the URLs that a member with a list advertises. */
    public void advertise() throws FlagValueException {
        String peerUrl = ownUrl();
        boolean clientTls = !settings.text("cert-file").isEmpty() || settings.isOn("auto-tls");
        suggest("initial-advertise-peer-urls", List.of(peerUrl));
        suggest("advertise-client-urls", List.of(clientUrl(peerUrl, clientTls)));
    }

    private MemberList members() throws FlagValueException {
        try {
            return MemberList.parse(String.join(",", settings.list("members")));
        } catch (FlagValueException e) {
            throw new FlagValueException("invalid --members: " + e.getMessage());
        }
    }

    private String ownUrl() throws FlagValueException {
        MemberList list = members();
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
                && !settings.list("listen-client-urls").contains(at(ALL_INTERFACES, url))
                && !settings.list("listen-client-urls").contains(bindableUrl(url))) {
            throw new FlagValueException("--listen-client-urls lacks " + url
                    + ", the client URL that follows from --members; set --advertise-client-urls too");
        }
        return url;
    }

    private List<String> bindable(String advertised) throws FlagValueException {
        Set<String> urls = new LinkedHashSet<>();
        for (String url : settings.list(advertised)) {
            urls.add(bindableUrl(url));
        }
        return List.copyOf(urls);
    }

    /**
     * A host name may resolve only later, or to a translated address, so its port is opened on all interfaces. One that leads to loopback
     * is opened only there, unless a listed member is elsewhere: Debian gives a host's own name such an address, but only on that host.
     */
    private String bindableUrl(String url) throws FlagValueException {
        if (Constraints.isBindable(url)) {
            return url;
        }
        Optional<String> address = loopback(url);
        boolean isLocal = address.isPresent()
                && members().peerUrls().values().stream()
                        .allMatch(each -> loopback(each).isPresent());
        return at(isLocal ? address.orElseThrow() : ALL_INTERFACES, url);
    }

    /** Returns the address of a URL's host as a URL spells it, if that is a loopback address. */
    private static Optional<String> loopback(String url) {
        try {
            return Optional.of(InetAddress.getByName(EtcdUrls.host(url)))
                    .filter(InetAddress::isLoopbackAddress)
                    .map(address -> address instanceof Inet6Address ? "[::1]" : address.getHostAddress());
        } catch (UnknownHostException e) {
            return Optional.empty();
        }
    }

    private static String at(String address, String url) {
        return EtcdUrls.scheme(url) + "://" + address + url.substring(url.lastIndexOf(':'));
    }

    private void suggest(String flag, Object value) {
        if (!settings.isExplicit(flag)) {
            settings.replace(flag, value);
        }
    }
}
