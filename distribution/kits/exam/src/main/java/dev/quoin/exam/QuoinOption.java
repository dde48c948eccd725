package dev.quoin.exam;

import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.ops4j.pax.exam.Option;

/**
 * A Pax Exam option that provisions Quoin and runs one member on free loopback ports, with a new temporary directory at
 * each start of the container. Tests begin when the member serves.
 *
 * <pre>{@code
 * return options(quoin().features("api-v3", "storage-memory", "client").bundles(Path.of("target/classes")));
 * }</pre>
 *
 * <p>Not thread-safe.
 */
public final class QuoinOption implements Option {
    /** The framework property with the member's client URL, for {@code BundleContext.getProperty}. */
    public static final String CLIENT_URL = "quoin.client.url";

    /** The PID of the member's settings. */
    public static final String MEMBER = "dev.quoin.member";

    /** The PID of the listeners' settings. */
    public static final String ENDPOINT = "dev.quoin.endpoint";

    private final URI clientUrl = FreePorts.url();
    private final URI peerUrl = FreePorts.url();
    private final URI metricsUrl = FreePorts.url();
    private final List<String> features = new ArrayList<>();
    private final List<Path> bundles = new ArrayList<>();
    private final Map<String, Map<String, String>> settings = new LinkedHashMap<>();
    private @Nullable ContainerType container;
    private @Nullable Distribution distribution;
    private boolean installOnly;

    private QuoinOption() {}

    /**
     * Creates an option that installs the distribution's default features. The container is Felix unless another is
     * chosen.
     */
    public static QuoinOption quoin() {
        return new QuoinOption();
    }

    /** Installs only these features and what they need. The prefix {@code quoin-} is optional. */
    public QuoinOption features(String... names) {
        features.addAll(List.of(names));
        return this;
    }

    /**
     * Installs and starts bundles of your own, in this order: jars, or directories with a {@code META-INF/MANIFEST.MF} such
     * as {@code target/classes}. One that does not resolve fails the test with the missing requirement.
     */
    public QuoinOption bundles(Path... locations) {
        bundles.addAll(List.of(locations));
        return this;
    }

    /** Chooses the container. The default is the system property {@code quoin.container}, else Felix. */
    public QuoinOption container(ContainerType type) {
        container = type;
        return this;
    }

    /** Sets a key of a configuration: {@link #MEMBER}, {@link #ENDPOINT} or any other PID. */
    public QuoinOption setting(String pid, String key, String value) {
        settings.computeIfAbsent(pid, absent -> new LinkedHashMap<>()).put(key, value);
        return this;
    }

    /** Takes the features from an unpacked distribution, such as a custom one, instead of the one in this jar. */
    public QuoinOption distribution(Path home) {
        distribution = Distribution.at(home);
        return this;
    }

    /** Installs Quoin's bundles, but leaves configuring and starting them to the test. Felix and Equinox only. */
    public QuoinOption installOnly() {
        installOnly = true;
        return this;
    }

    /** Returns the URL at which the member will serve clients once the container has started. */
    public URI clientUrl() {
        return clientUrl;
    }

    /**
     * Starts the container without Pax Exam's runner, for tests that stay outside it, such as JUnit 5's.
     *
     * <p>This method blocks as {@link QuoinContainer#start()} does. The caller must close the container.
     *
     * @param more further options, for example {@code mavenBundle(...)}
     */
    public QuoinContainer start(Option... more) {
        return new QuoinContainer(this, List.of(more), false).start();
    }

    ContainerType containerType() {
        return container == null ? ContainerType.byProperty() : container;
    }

    /** The features of the Karaf archive, with its isolated libraries, unless the test has chosen a distribution. */
    List<Path> karafRepositories() {
        return distribution == null
                ? List.of(Carried.directory("karaf").resolve("feature.xml"))
                : distribution.karafRepositories();
    }

    Distribution distribution() {
        return distribution == null ? Distribution.at(Carried.directory("quoin")) : distribution;
    }

    List<String> chosenFeatures() {
        return features.isEmpty() ? distribution().defaultFeatures() : List.copyOf(features);
    }

    List<Path> ownBundles() {
        return List.copyOf(bundles);
    }

    boolean isInstallOnly() {
        return installOnly;
    }

    boolean hasMember() {
        return distribution().needed(chosenFeatures()).contains("server");
    }

    /** Serves {@code /readyz} without TLS, whatever the client port does. */
    URI metricsUrl() {
        String own = settings.getOrDefault(ENDPOINT, Map.of()).getOrDefault("listen-metrics-urls", "");
        return own.isBlank() ? metricsUrl : URI.create(own.split(",", -1)[0].strip());
    }

    /** By PID: the defaults, overridden by the test's settings. */
    Map<String, Map<String, String>> configurations(Path data) {
        Map<String, String> member = new LinkedHashMap<>();
        member.put("name", "exam");
        member.put("data-dir", data.toString());
        member.put("advertise-client-urls", clientUrl.toString());
        member.put("initial-advertise-peer-urls", peerUrl.toString());
        member.put("heartbeat-interval", "50");
        member.put("election-timeout", "500");
        Map<String, String> endpoint = new LinkedHashMap<>();
        endpoint.put("data-dir", data.toString());
        endpoint.put("listen-client-urls", clientUrl.toString());
        endpoint.put("listen-peer-urls", peerUrl.toString());
        endpoint.put("listen-metrics-urls", metricsUrl.toString());
        Map<String, Map<String, String>> all = new LinkedHashMap<>();
        all.put("dev.quoin.log", new LinkedHashMap<>(Map.of("log-level", "warn")));
        all.put(MEMBER, member);
        all.put(ENDPOINT, endpoint);
        settings.forEach((pid, own) ->
                all.computeIfAbsent(pid, absent -> new LinkedHashMap<>()).putAll(own));
        return all;
    }
}
