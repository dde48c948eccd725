package dev.quoin.itests.osgi;

import dev.quoin.exam.Distribution.Jar;
import dev.quoin.exam.QuoinContainer;
import dev.quoin.exam.QuoinOption;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.ops4j.pax.exam.CoreOptions;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkUtil;

/**
 * A framework with the bundles of some features and nothing else, and one member in it. As with the launcher, services and
 * Config Admin come first, then the configurations, then everything of ours.
 */
final class QuoinFramework implements AutoCloseable {
    /** How the names of the framework's own threads begin, in Felix and in Equinox. */
    static final String[] THREADS = {
        "Felix", "Framework ", "Active Thread", "Start Level", "Refresh", "Bundle File Closer", "Equinox"
    };

    private final QuoinContainer container;
    private final MemberSettings settings;
    private final List<String> failures = new CopyOnWriteArrayList<>();

    private QuoinFramework(QuoinContainer container, MemberSettings settings) {
        this.settings = settings;
        this.container = container;
    }

    /** Starts everything, the lower levels first, as the launcher does. */
    static QuoinFramework started(Path data, int port, String... features) throws Exception {
        return started(settings(data, port), Map.of(), features);
    }

    /** One member among others, with its own settings and some more. */
    static QuoinFramework started(MemberSettings settings, Map<String, String> more, String... features)
            throws Exception {
        QuoinFramework framework = installed(settings, more, features);
        for (Bundle bundle : framework.bundles()) {
            bundle.start(Bundle.START_TRANSIENT);
        }
        return framework;
    }

    /** Everything installed, resolved and configured; only what is not ours is started. */
    static QuoinFramework installed(Path data, int port, String... features) throws Exception {
        return installed(settings(data, port), Map.of(), features);
    }

    /** Those of a member alone. */
    static MemberSettings settings(Path data, int port) {
        return new MemberSettings(data.toString(), "http://127.0.0.1:" + port);
    }

    private static QuoinFramework installed(MemberSettings settings, Map<String, String> more, String... features)
            throws Exception {
        QuoinContainer container = QuoinOption.quoin()
                .distribution(Features.HOME)
                .features(features)
                .installOnly()
                .start(
                        CoreOptions.frameworkProperty("felix.bootdelegation.implicit")
                                .value("false"),
                        CoreOptions.frameworkProperty("felix.cache.locking").value("false"));
        QuoinFramework framework = new QuoinFramework(container, settings);
        framework.offerFailure();
        framework.configureMember(more);
        framework.configureEndpoint(Map.of());
        return framework;
    }

    /** The member's settings, and these. */
    void configureMember(Map<String, String> more) {
        configure(MemberSettings.MEMBER, new TreeMap<>(settings.member(more)));
    }

    /** The endpoint's settings, and these. */
    void configureEndpoint(Map<String, String> more) {
        configure(MemberSettings.ENDPOINT, new TreeMap<>(settings.endpoint(more)));
    }

    void configure(String pid, Map<String, Object> properties) {
        container.configure(pid, properties);
    }

    /** As the launcher does; it would end the process. */
    private void offerFailure() {
        Consumer<String> taker = failures::add;
        context()
                .registerService(
                        Consumer.class.getName(), taker, FrameworkUtil.asDictionary(Map.of("quoin.role", "fatal")));
    }

    /** Why the process would have ended; empty while all is well. */
    List<String> failures() {
        return List.copyOf(failures);
    }

    BundleContext context() {
        return container.bundleContext();
    }

    /** All that the features brought, libraries too. */
    List<Bundle> bundles() {
        return Arrays.stream(context().getBundles())
                .filter(bundle -> bundle.getBundleId() != Constants.SYSTEM_BUNDLE_ID)
                .toList();
    }

    /** Installs what a feature needs and is not there yet; nothing of it is started. */
    List<Bundle> install(String feature) throws BundleException {
        List<Bundle> before = bundles();
        for (Jar jar : new Features().expand(feature)) {
            context().installBundle("reference:" + jar.file().toUri());
        }
        return bundles().stream().filter(bundle -> !before.contains(bundle)).toList();
    }

    /** A bundle of ours by the name of its folder. */
    Bundle bundle(String folder) {
        return bundles().stream()
                .filter(bundle -> bundle.getSymbolicName().equals("dev.quoin." + folder))
                .findFirst()
                .orElseThrow(() -> new AssertionError(folder + " is not among " + bundles()));
    }

    void stop(String folder) throws BundleException {
        bundle(folder).stop(Bundle.STOP_TRANSIENT);
    }

    void start(String folder) throws BundleException {
        bundle(folder).start(Bundle.START_TRANSIENT);
    }

    @Override
    public void close() {
        container.close();
    }
}
