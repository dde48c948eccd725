package dev.quoin.embedded;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.quoin.client.Client;
import dev.quoin.client.ClientBuilder;
import dev.quoin.embedded.runtime.Installation;
import dev.quoin.embedded.runtime.Launched;
import dev.quoin.embedded.runtime.OwnThread;
import dev.quoin.embedded.runtime.TemporaryDirectory;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Configures and starts an {@link EmbeddedMember}. Defaults are those of {@code bin/etcd}, but {@code ETCD_*} environment
 * variables are not read, and a new store compacts its history. If a flag is set twice, the later value counts. A builder is not thread-safe, and may be used again to
 * restart a member.
 */
public final class MemberBuilder {
    private static final long HEAP_BYTES_MIN = 64L << 20;
    private static final long DEFAULT_HEAP_BYTES_MIN = 128L << 20;
    private static final long DIRECT_BYTES_MIN = 16L << 20;

    private final List<String> flags = new ArrayList<>();

    /** The positions of the flags whose host names are resolved at each start. */
    private final List<Integer> listenFlags = new ArrayList<>();

    private final List<String> features = new ArrayList<>();
    private final List<Path> bundles = new ArrayList<>();
    private final Map<String, Map<String, ?>> configurations = new HashMap<>();
    private Path temporary = TemporaryDirectory.defaultParent();
    private long heapBytes;
    private long directBytes;
    private Consumer<ClientBuilder> clientSettings = client -> {};
    private Consumer<ClientBuilder> membershipSettings = client -> {};

    MemberBuilder() {
        long heap = Runtime.getRuntime().maxMemory();
        heapBytes = Math.min(heap, Math.max(DEFAULT_HEAP_BYTES_MIN, heap / 4));
    }

    /** Sets the member's name, which must be unique in its cluster. */
    @CanIgnoreReturnValue
    public MemberBuilder name(String name) {
        return flags("--name=" + Objects.requireNonNull(name));
    }

    /** Sets the directory of the member's data, which is created if it is missing. */
    @CanIgnoreReturnValue
    public MemberBuilder dataDirectory(Path directory) {
        return flags("--data-dir=" + directory.toAbsolutePath());
    }

    /**
     * Sets the URLs on which the member listens for clients, and which it advertises. For a URL with a host name, it listens
     * on all interfaces, unless that name and those of all members lead to loopback. To listen on other addresses, add the flag
     * {@code --listen-client-urls} afterwards.
     */
    @CanIgnoreReturnValue
    public MemberBuilder clientUrls(String... urls) {
        String list = advertised(urls);
        return listen("--listen-client-urls=" + list).flags("--advertise-client-urls=" + list);
    }

    /**
     * Sets the URLs on which the member listens for other members, and which it advertises. For a URL with a host name, it listens
     * on all interfaces, unless that name and those of all members lead to loopback. To listen on other addresses, add the flag
     * {@code --listen-peer-urls} afterwards.
     */
    @CanIgnoreReturnValue
    public MemberBuilder peerUrls(String... urls) {
        String list = advertised(urls);
        return listen("--listen-peer-urls=" + list).flags("--initial-advertise-peer-urls=" + list);
    }

    private MemberBuilder listen(String flag) {
        listenFlags.add(flags.size());
        return flags(flag);
    }

    private static String advertised(String... urls) {
        for (String url : urls) {
            if (url.matches("https?://.*:0")) {
                throw new IllegalArgumentException(
                        "cannot advertise " + url + "; choose a port, or use quoin-junit, which finds free ones");
            }
        }
        return String.join(",", urls);
    }

    /**
     * Sets the members of a new cluster, this one included, as in {@code a=http://10.0.0.1:2380,b=http://10.0.0.2:2380}.
     * It is ignored once the member has data.
     */
    @CanIgnoreReturnValue
    public MemberBuilder initialCluster(String members) {
        return flags("--initial-cluster=" + Objects.requireNonNull(members));
    }

    /**
     * Lists all members, as in {@code a=http://10.0.0.1:2380}. Every copy of an application gets the same list at every start, and adds only its
     * {@link #name}. A member without data joins the cluster in place of its former self, and bootstraps one only when all listed members
     * report that they have no data. Its own entry is its default peer URL, and its default client URL has the port below that.
     *
     * @throws IllegalArgumentException if no member is given
     */
    @CanIgnoreReturnValue
    public MemberBuilder members(String... members) {
        if (Stream.of(members).allMatch(String::isBlank)) {
            throw new IllegalArgumentException("members needs at least one name=peerURL");
        }
        return flags("--members=" + String.join(",", members));
    }

    /**
     * Makes a member without data join the running cluster at these client URLs: it adds itself as a learner, catches up, and is promoted.
     * It waits for as long as that takes, and never founds a cluster. A member with data starts as usual.
     *
     * @throws IllegalArgumentException if no endpoint is given
     */
    @CanIgnoreReturnValue
    public MemberBuilder join(String... endpoints) {
        if (Stream.of(endpoints).allMatch(String::isBlank)) {
            throw new IllegalArgumentException("join needs the client URL of at least one running member");
        }
        return flags("--join=" + String.join(",", endpoints));
    }

    /**
     * Sets whether a member that {@linkplain #join joins} first removes the member of its name, once that one is down. Without this, such a
     * member makes the start fail. It also lets a member that has {@linkplain EmbeddedMember#leave left} set its data aside and join again.
     */
    @CanIgnoreReturnValue
    public MemberBuilder replace(boolean replace) {
        return flags("--join-replace=" + replace);
    }

    /**
     * Adds to the settings of {@link #client} for {@link #join} and {@link EmbeddedMember#leave}, which need the root role.
     */
    @CanIgnoreReturnValue
    public MemberBuilder membershipClient(Consumer<ClientBuilder> settings) {
        membershipSettings = Objects.requireNonNull(settings);
        return this;
    }

    /**
     * Makes the member trust only members that have the same file, which {@code quoin peer-ca create} makes. They then use mutual
     * TLS, also at {@code http} peer URLs. A serving cluster can take the file up by a rolling update.
     *
     * @since 2.0
     */
    @CanIgnoreReturnValue
    public MemberBuilder peerCaKeyFile(Path file) {
        return flags("--peer-ca-key-file=" + file.toAbsolutePath());
    }

    /** Adds any flags of {@code bin/etcd}, in the form {@code --name=value}. */
    @CanIgnoreReturnValue
    public MemberBuilder flags(String... more) {
        flags.addAll(List.of(more));
        return this;
    }

    /** Takes all flags, including the name, addresses and data directory, from one of etcd's configuration files. */
    @CanIgnoreReturnValue
    public MemberBuilder configFile(Path file) {
        return flags("--config-file=" + file.toAbsolutePath());
    }

    /** Adds features to install in place of the default, which is the feature {@code quoin}. */
    @CanIgnoreReturnValue
    public MemberBuilder features(String... names) {
        features.addAll(List.of(names));
        return this;
    }

    /**
     * Adds jar files of OSGi bundles, which are started after all others. They cannot see the application's classes. A bundle with
     * the symbolic name of one of Quoin's replaces it.
     */
    @CanIgnoreReturnValue
    public MemberBuilder bundles(Path... jars) {
        Stream.of(jars).map(Path::toAbsolutePath).forEach(bundles::add);
        return this;
    }

    /** Configures a bundle that has no flags, as a file {@code etc/PID.cfg} does for {@code bin/etcd}. */
    @CanIgnoreReturnValue
    public MemberBuilder configuration(String pid, Map<String, ?> settings) {
        configurations.put(pid, Map.copyOf(settings));
        return this;
    }

    /**
     * Sets the member's share of the heap, from which its limits for keys, requests and the log follow. The default is a quarter
     * of the JVM's maximum heap, and at least 128 MiB if the JVM has that much.
     *
     * @throws IllegalArgumentException if it is below 64 MiB or above the JVM's maximum heap
     */
    @CanIgnoreReturnValue
    public MemberBuilder heapBytes(long bytes) {
        long heap = Runtime.getRuntime().maxMemory();
        if (bytes < HEAP_BYTES_MIN || bytes > heap) {
            throw new IllegalArgumentException("the member's heap must be between 64 MiB and the JVM's " + (heap >> 20)
                    + " MiB (-Xmx), not " + bytes + " bytes");
        }
        heapBytes = bytes;
        return this;
    }

    /**
     * Sets the member's share of direct memory, for values and network buffers. The default is half of its share of the heap.
     *
     * @throws IllegalArgumentException if it is below 16 MiB
     */
    @CanIgnoreReturnValue
    public MemberBuilder directBytes(long bytes) {
        if (bytes < DIRECT_BYTES_MIN) {
            throw new IllegalArgumentException(
                    "the member needs at least 16 MiB of direct memory, not " + bytes + " bytes");
        }
        directBytes = bytes;
        return this;
    }

    /** Sets the directory below which the member's jars are kept while it runs. The default is {@code java.io.tmpdir}. */
    @CanIgnoreReturnValue
    public MemberBuilder temporaryDirectory(Path directory) {
        temporary = directory.toAbsolutePath();
        return this;
    }

    /** Customizes {@link EmbeddedMember#client}, for example with TLS files or credentials, when it is first asked for. */
    @CanIgnoreReturnValue
    public MemberBuilder client(Consumer<ClientBuilder> settings) {
        clientSettings = Objects.requireNonNull(settings);
        return this;
    }

    /**
     * Checks the settings, and starts the member in the background. Wait for it with {@link EmbeddedMember#ready}. The caller
     * must close the member.
     *
     * @throws IllegalArgumentException if a flag, the configuration file, a feature or a path is refused
     * @throws IllegalStateException if the application's protobuf or gRPC is too old for the client
     * @throws MemberException if the member's jars cannot be unpacked or loaded
     */
    public EmbeddedMember start() {
        check();
        // It names a library that is too old for the member's client, before the member has written anything.
        var unused = Client.builder();
        Installation installation;
        try {
            installation = Installation.open(
                    TemporaryDirectory.create(temporary, "quoin-embedded-"),
                    heapBytes,
                    directBytes == 0 ? heapBytes / 2 : directBytes,
                    Slf4jLogger.factory());
        } catch (UncheckedIOException e) {
            throw new MemberException(e);
        }
        ClassLoader host = Objects.requireNonNullElse(
                Thread.currentThread().getContextClassLoader(), ClassLoader.getSystemClassLoader());
        try {
            return OwnThread.await(
                    OwnThread.start("quoin-prepare", installation.loader(), () -> launch(installation, host)),
                    cause -> cause instanceof IllegalArgumentException
                            ? new IllegalArgumentException(cause.getMessage(), cause)
                            : new MemberException(cause));
        } catch (RuntimeException e) {
            installation.close();
            throw e;
        }
    }

    private List<String> flagNames() {
        return flags.stream()
                .filter(flag -> flag.startsWith("-"))
                .map(flag -> flag.split("=", 2)[0].replaceFirst("^--?", ""))
                .toList();
    }

    /** etcd derives the cluster of a lone member from its peer URLs only if it has a name. The builder does so without one too. */
    List<String> effectiveFlags() {
        String prefix = "--initial-advertise-peer-urls=";
        List<String> all = new ArrayList<>(flags);
        ListenUrls listening = new ListenUrls(flags);
        listenFlags.forEach(at -> all.set(at, listening.bindable(flags.get(at))));
        if (flagNames().stream().noneMatch(name -> name.matches("name|initial-cluster|members|join|discovery.*"))) {
            flags.stream()
                    .filter(flag -> flag.startsWith(prefix))
                    .reduce((earlier, later) -> later)
                    .map(flag -> flag.substring(prefix.length()).replace(",", ",default="))
                    .ifPresent(urls -> all.add(0, "--initial-cluster=default=" + urls));
        }
        return all;
    }

    private void check() {
        List<String> names = flagNames();
        if (names.stream().anyMatch(name -> name.matches("h|help|version"))) {
            throw new IllegalArgumentException("--help and --version start no member; give them to bin/etcd");
        }
        List<String> others =
                names.stream().filter(name -> !name.equals("config-file")).toList();
        if (names.contains("config-file") && !others.isEmpty()) {
            throw new IllegalArgumentException(
                    "a configuration file replaces all flags; move these into it: " + others);
        }
        if (!names.contains("config-file") && !names.contains("data-dir")) {
            throw new IllegalArgumentException("the member has no data directory; call dataDirectory or configFile");
        }
        for (Path jar : bundles) {
            if (!Files.exists(jar)) {
                throw new IllegalArgumentException("the bundle " + jar + " does not exist");
            }
        }
    }

    private EmbeddedMember launch(Installation installation, ClassLoader host) throws Exception {
        Launched launched = Launched.prepare(installation, installation.home(), effectiveFlags(), features, bundles);
        try {
            for (Map.Entry<String, Map<String, ?>> configuration : configurations.entrySet()) {
                launched.configure(configuration.getKey(), configuration.getValue());
            }
            ClientUrls urls =
                    new ClientUrls(launched.values("listen-client-urls"), launched.values("advertise-client-urls"));
            JoinTransport transport = new JoinTransport(clientSettings.andThen(membershipSettings), host);
            launched.joinThrough(transport);
            List<String> joined = launched.values("join").stream()
                    .filter(url -> !url.isBlank())
                    .toList();
            Lifecycle lifecycle = Lifecycle.start(installation, launched, host, transport::close);
            return new EmbeddedMember(lifecycle, urls, clientSettings, transport::open, joined);
        } catch (Exception e) {
            launched.close();
            throw e;
        }
    }
}
