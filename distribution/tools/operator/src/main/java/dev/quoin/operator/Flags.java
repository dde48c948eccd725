package dev.quoin.operator;

import dev.quoin.gocompat.flags.FlagScanner;
import dev.quoin.gocompat.flags.FlagValueException;
import dev.quoin.gocompat.flags.GoNumbers;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The command line, in the syntax of Go's {@code flag} package. */
record Flags(
        boolean help, boolean version, boolean clusterWide, boolean createCrd, String listenAddr, Backups backups) {
    /** The flags of EtcdBackup and EtcdRestore. */
    record Backups(Path directory, boolean ambientCredentials, String restoreImage, String restoreListenAddr) {
        InetSocketAddress restoreAddress() {
            return socketAddress(restoreListenAddr);
        }
    }

    static final String USAGE = """
            Usage of etcd-operator:
              -ambient-credentials
                    Let backups and restores that name no Secret use the operator's own AWS, Azure or Google identity
              -backup-dir string
                    Directory for backups whose storage type is Volume (default "/var/lib/etcd-operator/backups")
              -cluster-wide
                    Manage the clusters annotated etcd.database.coreos.com/scope=clusterwide in all namespaces,
                    instead of the clusters in MY_POD_NAMESPACE
              -create-crd
                    Create or update the custom resource definitions at start (default true)
              -listen-addr string
                    Address on which to serve /metrics and /readyz (default "0.0.0.0:8080")
              -restore-image string
                    Quoin image that restores a backup in the first pod, and that new clusters get if they name none
                    (default: the operator's own)
              -restore-listen-addr string
                    Address on which to serve a backup to the pod that restores it (default "0.0.0.0:19999")
              -version
                    Print the version and exit
              -chaos-level int, -gc-interval duration
                    Accepted for compatibility; no effect

            The environment variables MY_POD_NAMESPACE and MY_POD_NAME must name the operator's namespace and pod.
            """;

    private static final List<String> SWITCHES =
            List.of("h", "help", "version", "cluster-wide", "create-crd", "ambient-credentials");
    private static final List<String> VALUED =
            List.of("listen-addr", "chaos-level", "gc-interval", "backup-dir", "restore-image", "restore-listen-addr");
    private static final int PORT_MAX = 65535;

    /** Throws {@link IllegalArgumentException} with a message for the user. */
    static Flags parse(String... arguments) {
        Map<String, String> given = read(new FlagScanner(List.of(arguments)));
        return new Flags(
                given.containsKey("h") || given.containsKey("help"),
                bool(given, "version", false),
                bool(given, "cluster-wide", false),
                bool(given, "create-crd", true),
                address(given, "listen-addr", "0.0.0.0:8080"),
                new Backups(
                        Path.of(given.getOrDefault("backup-dir", "/var/lib/etcd-operator/backups")),
                        bool(given, "ambient-credentials", false),
                        given.getOrDefault("restore-image", ""),
                        address(given, "restore-listen-addr", "0.0.0.0:19999")));
    }

    private static Map<String, String> read(FlagScanner scanner) {
        Map<String, String> given = new HashMap<>();
        try {
            for (String name = scanner.nextName(); name != null; name = scanner.nextName()) {
                if (!SWITCHES.contains(name) && !VALUED.contains(name)) {
                    throw new IllegalArgumentException("flag provided but not defined: -" + name);
                }
                given.put(name, scanner.value(SWITCHES.contains(name)));
            }
        } catch (FlagValueException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
        if (!scanner.rest().isEmpty()) {
            throw new IllegalArgumentException(
                    "unexpected argument \"" + scanner.rest().get(0) + "\"; write boolean flags as -flag=false");
        }
        return given;
    }

    private static String address(Map<String, String> given, String name, String fallback) {
        String address = given.getOrDefault(name, fallback);
        if (!address.matches(".*:\\d{1,5}") || port(address) > PORT_MAX) {
            throw new IllegalArgumentException(
                    "invalid value \"" + address + "\" for flag -" + name + ": expected host:port");
        }
        return address;
    }

    private static boolean bool(Map<String, String> given, String name, boolean fallback) {
        String value = given.getOrDefault(name, Boolean.toString(fallback));
        try {
            return GoNumbers.bool(value);
        } catch (FlagValueException e) {
            throw new IllegalArgumentException("invalid boolean value \"" + value + "\" for -" + name, e);
        }
    }

    private static int port(String address) {
        return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    }

    InetSocketAddress socketAddress() {
        return socketAddress(listenAddr);
    }

    private static InetSocketAddress socketAddress(String listenAddr) {
        String host = listenAddr.substring(0, listenAddr.lastIndexOf(':'));
        return host.isEmpty() ? new InetSocketAddress(port(listenAddr)) : new InetSocketAddress(host, port(listenAddr));
    }
}
