package dev.quoin.launcher.flags;

import dev.quoin.common.datadir.DataLayout;
import dev.quoin.gocompat.flags.FlagValueException;
import dev.quoin.gocompat.flags.Quoted;
import dev.quoin.gocompat.net.EtcdUrls;
import dev.quoin.launcher.flags.Refusal.Form;
import dev.quoin.settings.flags.Settings;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks {@code --initial-cluster} against this member's name and peer URLs. As in etcd, only for a member that has no
 * log yet.
 */
final class InitialCluster {
    private final Settings settings;

    InitialCluster(Settings settings) {
        this.settings = settings;
    }

    /** Formats one member's entries of {@code --initial-cluster}. */
    static String of(String name, List<String> peerUrls) {
        return String.join(",", peerUrls.stream().map(url -> name + "=" + url).toList());
    }

    void check(Path dataDir) throws Refusal {
        if (hasLog(dataDir) || settings.text("initial-cluster").isEmpty()) {
            return;
        }
        String name = settings.text("name");
        Map<String, List<String>> members = members();
        List<String> urls = members.get(name);
        if (urls == null) {
            throw new Refusal(
                    Form.FATAL,
                    "couldn't find local name " + Quoted.text(name) + " in the initial cluster configuration");
        }
        List<String> advertised =
                settings.list("initial-advertise-peer-urls").stream().sorted().toList();
        urls.sort(null);
        // A member that joins is known to its cluster by the URLs that it was added with.
        if (advertised.equals(urls)
                || settings.text("initial-cluster-state").equals("existing")
                || (advertised.size() == urls.size() && (needsResolving(advertised) || needsResolving(urls)))) {
            return;
        }
        String difference = advertised.size() == urls.size()
                ? "resolved urls: " + firstDifference(advertised, urls)
                : "len(" + quoted(advertised) + ") != len(" + quoted(urls) + ")";
        List<String> missing = new ArrayList<>(urls);
        missing.removeAll(advertised);
        throw new Refusal(
                Form.FATAL,
                "--initial-cluster has " + of(name, missing) + " but missing from --initial-advertise-peer-urls="
                        + String.join(",", advertised) + " (" + difference + ")");
    }

    /** Host names, and IPv6 addresses with their many spellings, are compared by the member once it has resolved them. */
    private static boolean needsResolving(List<String> urls) {
        return urls.stream().map(EtcdUrls::host).anyMatch(host -> !host.matches("localhost|[0-9.]*"));
    }

    private boolean hasLog(Path dataDir) {
        String walDir = settings.text("wal-dir");
        Path wal = walDir.isEmpty() ? dataDir.resolve(DataLayout.MEMBER).resolve(DataLayout.WAL) : Path.of(walDir);
        try (DirectoryStream<Path> segments = Files.newDirectoryStream(wal, "*.wal")) {
            return segments.iterator().hasNext();
        } catch (IOException e) {
            return false;
        }
    }

    private Map<String, List<String>> members() throws Refusal {
        Map<String, List<String>> members = new TreeMap<>();
        for (String element : settings.text("initial-cluster").split(",", -1)) {
            int equals = element.indexOf('=');
            String name = equals < 0 ? element : element.substring(0, equals);
            try {
                members.computeIfAbsent(name, key -> new ArrayList<>())
                        .addAll(EtcdUrls.parsed(equals < 0 ? "" : element.substring(equals + 1)));
            } catch (FlagValueException e) {
                throw new Refusal(Form.FATAL, "error setting up initial cluster: " + e.getMessage());
            }
        }
        return members;
    }

    private static String firstDifference(List<String> advertised, List<String> urls) {
        int i = 0;
        while (advertised.get(i).equals(urls.get(i))) {
            i++;
        }
        return Quoted.text(advertised.get(i)) + " != " + Quoted.text(urls.get(i));
    }

    private static String quoted(List<String> urls) {
        return "[" + String.join(" ", urls.stream().map(Quoted::text).toList()) + "]";
    }
}
