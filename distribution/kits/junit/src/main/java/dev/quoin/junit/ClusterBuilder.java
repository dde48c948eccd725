package dev.quoin.junit;

import dev.quoin.embedded.runtime.TemporaryDirectory;
import dev.quoin.junit.MemberPlace.Shared;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Configures and starts a test cluster. Obtain a builder from {@link Cluster#of}. It is not thread-safe. */
public final class ClusterBuilder {
    private static final int ATTEMPTS_MAX = 3;
    private static final String PORT_TAKEN = "address already in use";
    private static final List<String> DEFAULT_FEATURES = List.of(
            "storage-xodus",
            "storage-mvstore",
            "storage-memory",
            "cluster",
            "auth",
            "api-v3",
            "api-v2",
            "gateway",
            "client");
    private static final Set<String> OURS = Set.of(
            "name",
            "data-dir",
            "wal-dir",
            "listen-client-urls",
            "listen-client-http-urls",
            "listen-peer-urls",
            "listen-metrics-urls",
            "advertise-client-urls",
            "initial-advertise-peer-urls",
            "initial-cluster",
            "initial-cluster-token",
            "initial-cluster-state",
            "config-file");

    private final int members;
    private final List<String> flags = new ArrayList<>();
    private final List<String> features = new ArrayList<>();
    private final List<Path> bundles = new ArrayList<>();
    private Tls tls = Tls.off();
    private String rootPassword = "";
    private boolean v2;

    ClusterBuilder(int members) {
        if (members < 1 || members > Cluster.MEMBERS_MAX) {
            throw new IllegalArgumentException(
                    "a cluster must have 1 to " + Cluster.MEMBERS_MAX + " members, not " + members);
        }
        this.members = members;
    }

    /**
     * Adds etcd or Quoin flags for every member, in the form {@code --name=value}.
     *
     * @throws IllegalArgumentException if an argument is not a flag, or sets an address, name or directory that the
     *     test kit chooses itself
     */
    public ClusterBuilder flags(String... more) {
        for (String flag : more) {
            String name = flag.replaceFirst("^--?", "").replaceFirst("=.*", "");
            if (!flag.startsWith("-") || OURS.contains(name)) {
                throw new IllegalArgumentException("a test cannot set " + flag
                        + "; write flags as --name=value, and leave names, addresses and directories"
                        + " to the test kit");
            }
            flags.add(flag);
        }
        return this;
    }

    /** Sets up TLS for client and peer connections. The default is no TLS. */
    public ClusterBuilder tls(Tls choice) {
        tls = choice;
        return this;
    }

    /**
     * Enables authentication for the v3 API, with the user {@code root}, who has the role {@code root}.
     *
     * @throws IllegalArgumentException if the password is empty
     */
    public ClusterBuilder auth(String rootPassword) {
        if (rootPassword.isEmpty()) {
            throw new IllegalArgumentException("the password of root must not be empty");
        }
        this.rootPassword = rootPassword;
        return this;
    }

    /** Serves the v2 API too, on the client URLs. */
    public ClusterBuilder v2() {
        v2 = true;
        return this;
    }

    /**
     * Adds features to install in place of the defaults, which are all storage engines and APIs, the cluster protocol,
     * auth and the client.
     */
    public ClusterBuilder features(String... names) {
        features.addAll(List.of(names));
        return this;
    }

    /** Adds jars of further bundles, which are started in each member's framework after all others. */
    public ClusterBuilder bundles(Path... jars) {
        for (Path jar : jars) {
            bundles.add(jar.toAbsolutePath());
        }
        return this;
    }

    /**
     * Starts the cluster, and blocks until every member serves clients. The caller must close the cluster.
     *
     * @throws ClusterException with the reason, if a member fails to start
     */
    public Cluster start() {
        for (int attempt = 1; ; attempt++) {
            Cluster cluster = build();
            try {
                cluster.startAll();
                if (!rootPassword.isEmpty()) {
                    cluster.enableAuth(rootPassword);
                }
                return cluster;
            } catch (RuntimeException e) {
                close(cluster, e);
                // Another process was quicker: the next attempt has other ports.
                if (attempt == ATTEMPTS_MAX || !String.valueOf(e.getMessage()).contains(PORT_TAKEN)) {
                    throw e;
                }
            }
        }
    }

    private static void close(Cluster cluster, RuntimeException reason) {
        try {
            cluster.close();
        } catch (RuntimeException e) {
            reason.addSuppressed(e);
        }
    }

    private List<String> allFlags() {
        List<String> all = new ArrayList<>(v2 ? List.of("--enable-v2") : List.of());
        all.addAll(flags);
        return List.copyOf(all);
    }

    private List<String> allFeatures() {
        if (features.isEmpty()) {
            return DEFAULT_FEATURES;
        }
        List<String> all = new ArrayList<>(features);
        if (!rootPassword.isEmpty()) {
            all.addAll(List.of("auth", "api-v3"));
        }
        if (v2) {
            all.add("api-v2");
        }
        return List.copyOf(all);
    }

    private Cluster build() {
        SharedInstallation common = SharedInstallation.acquire();
        TemporaryDirectory directory = TemporaryDirectory.create(TemporaryDirectory.defaultParent(), "quoin-cluster-");
        List<MemberPlace> places = new ArrayList<>();
        for (int i = 0; i < members; i++) {
            String name = "m" + i;
            places.add(new MemberPlace(name, directory.path().resolve(name), tls, common.ports()));
        }
        String initial = places.stream()
                .map(place -> place.name() + "=" + place.peerUrl())
                .collect(Collectors.joining(","));
        Shared shared = new Shared(initial, tls, allFlags(), allFeatures(), List.copyOf(bundles));
        places.forEach(place -> place.share(shared));
        Delays delays = new Delays();
        Cluster cluster = new Cluster(
                common,
                directory,
                places.stream()
                        .map(place -> new Member(place, common.installation(), delays))
                        .toList());
        common.opened(cluster);
        return cluster;
    }
}
