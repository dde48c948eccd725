package dev.quoin.exam;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.commons.io.FileUtils;
import org.jspecify.annotations.Nullable;
import org.ops4j.pax.exam.CoreOptions;
import org.ops4j.pax.exam.ExamSystem;
import org.ops4j.pax.exam.Option;
import org.ops4j.pax.exam.OptionUtils;
import org.ops4j.pax.exam.TestAddress;
import org.ops4j.pax.exam.TestContainer;
import org.ops4j.pax.exam.TestContainerException;
import org.ops4j.pax.exam.karaf.options.KarafDistributionBaseConfigurationOption;
import org.ops4j.pax.exam.karaf.options.libraries.OverrideJUnitBundlesOption;
import org.ops4j.pax.exam.options.TimeoutOption;
import org.ops4j.pax.exam.spi.DefaultExamSystem;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;

/** A container with Quoin in it, from {@link QuoinOption#start}. Closing it deletes its files. Not thread-safe. */
public final class QuoinContainer implements TestContainer, AutoCloseable {
    private static final Duration READY_TIMEOUT = Duration.ofSeconds(90);

    private final QuoinOption quoin;
    private final List<Option> others;
    private final boolean probed;

    private @Nullable Path directory;
    private @Nullable Launch launch;
    private @Nullable TestContainer running;

    /** @param probed whether Pax Exam's runner will run tests inside it */
    QuoinContainer(QuoinOption quoin, List<Option> others, boolean probed) {
        this.quoin = quoin;
        this.others = List.of(OptionUtils.expand(others.toArray(Option[]::new)));
        this.probed = probed;
    }

    /** Returns the URL at which the member serves clients. */
    public URI clientUrl() {
        return quoin.clientUrl();
    }

    /**
     * Returns the context of the system bundle in Felix or Equinox.
     *
     * @throws IllegalStateException if the container is not running, or is Karaf, which runs in another process
     */
    public BundleContext bundleContext() {
        if (isKaraf()) {
            throw new IllegalStateException("Karaf runs in another process; use Pax Exam's runner to test inside it");
        }
        return NativeLaunch.context(running());
    }

    /**
     * Replaces the configuration with the given PID. The container applies the change asynchronously.
     *
     * @throws IllegalStateException if the container is not running, or is Karaf
     */
    public void configure(String pid, Map<String, ?> settings) {
        NativeLaunch.configure(bundleContext(), pid, settings);
    }

    /**
     * Starts the container unless it is running. If it runs a member, this method blocks until the member is ready, by
     * default for at most 90 seconds. A container that fails to start is closed.
     */
    @Override
    public QuoinContainer start() {
        if (running != null) {
            return this;
        }
        try {
            launch();
            return this;
        } catch (IOException | BundleException | ReflectiveOperationException e) {
            throw abandon(new TestContainerException("cannot start " + this + ": " + e.getMessage(), e));
        } catch (InterruptedException e) {
            RuntimeException failure = abandon(new TestContainerException("interrupted", e));
            Thread.currentThread().interrupt();
            throw failure;
        } catch (RuntimeException e) {
            throw abandon(e);
        }
    }

    private void launch() throws IOException, BundleException, ReflectiveOperationException, InterruptedException {
        boolean hasMember = quoin.hasMember();
        for (Path location : quoin.ownBundles()) {
            OwnBundle.check(location);
        }
        Path work = Files.createTempDirectory("quoin-exam-");
        directory = work;
        Path data = work.resolve("data");
        Launch current = isKaraf()
                ? new KarafLaunch(quoin, work, data, has(KarafDistributionBaseConfigurationOption.class))
                : new NativeLaunch(quoin, data);
        launch = current;
        // Of two options of one kind the last wins, so the test's own follow ours.
        List<Option> options = new ArrayList<>(current.options());
        if (probed && !has(OverrideJUnitBundlesOption.class)) {
            options.add(CoreOptions.junitBundles());
        }
        options.addAll(others);
        options.add(CoreOptions.workingDirectory(work.resolve("exam").toString()));
        ExamSystem system = DefaultExamSystem.create(options.toArray(Option[]::new));
        TestContainer container = current.create(system);
        running = container;
        container.start();
        current.started(container);
        if (hasMember && !quoin.isInstallOnly()) {
            TimeoutOption timeout = system.getSingleOption(TimeoutOption.class);
            Readiness.await(
                    quoin.metricsUrl(), timeout == null ? READY_TIMEOUT : Duration.ofMillis(timeout.getTimeout()));
        }
    }

    private RuntimeException abandon(RuntimeException failure) {
        try {
            close();
        } catch (RuntimeException e) {
            failure.addSuppressed(e);
        }
        return failure;
    }

    private boolean isKaraf() {
        return has(KarafDistributionBaseConfigurationOption.class) || quoin.containerType() == ContainerType.KARAF;
    }

    private boolean has(Class<? extends Option> type) {
        return others.stream().anyMatch(type::isInstance);
    }

    private TestContainer running() {
        if (running == null) {
            throw new IllegalStateException("the container is not running");
        }
        return running;
    }

    @Override
    public QuoinContainer stop() {
        close();
        return this;
    }

    /** Stops the container and deletes its files, including the member's data. */
    @Override
    public void close() {
        try {
            if (running != null) {
                running.stop();
            }
        } finally {
            running = null;
            if (launch != null) {
                launch.stopped();
                launch = null;
            }
            if (directory != null) {
                FileUtils.deleteQuietly(directory.toFile());
                directory = null;
            }
        }
    }

    @Override
    public long install(InputStream bundle) {
        return running().install(bundle);
    }

    @Override
    public long install(String location, InputStream bundle) {
        return running().install(location, bundle);
    }

    @Override
    public long installProbe(InputStream probe) {
        return running().installProbe(probe);
    }

    @Override
    public void uninstallProbe() {
        running().uninstallProbe();
    }

    @Override
    public void call(TestAddress address) {
        running().call(address);
    }

    /** Returns a description of the container, which Pax Exam uses in the names of tests. */
    @Override
    public String toString() {
        return "Quoin in " + (isKaraf() ? ContainerType.KARAF : quoin.containerType());
    }
}
