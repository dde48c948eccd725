package dev.quoin.launcher.process;

import dev.quoin.common.karaf.FeatureFile.BundleEntry;
import dev.quoin.launcher.flags.LaunchLog;
import dev.quoin.launcher.flags.Refusal;
import dev.quoin.launcher.framework.CacheDirectory;
import dev.quoin.launcher.framework.ConfigurationWatcher;
import dev.quoin.launcher.framework.FrameworkFacts;
import dev.quoin.launcher.framework.MemberBundles;
import dev.quoin.lib.log.LogLevel;
import dev.quoin.settings.flags.Settings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.osgi.framework.BundleException;

/**
 * The framework in this process, and how the process ends: with status 0 on SIGTERM, SIGINT or when the framework is
 * stopped from within, and when the member was removed from its cluster; with 1 when it gives up or cannot be stopped. A JVM left to itself would exit with 143.
 *
 * <p>Under systemd, it sends {@code READY=1} once the member serves and its ports are open, and again after each
 * restart inside the process. That needs a native library, so a failure is only a warning. A member in Karaf sends
 * nothing.
 */
public final class ServerProcess {
    /** After this time, the components that still wait for a service are logged once. */
    private static final long PATIENCE_SECONDS = 10;

    /** What {@link #await} returns after a failure that {@link #fallBackOn} accepts. */
    public static final int FALLBACK = -1;

    private final ServerFramework framework;
    private final Thread hook = new Thread(this::end, "quoin-stop");
    private Predicate<String> fallback = reason -> false;
    private final Path home;
    private final CacheDirectory cache;
    private final LaunchLog log;
    private volatile int status;
    private volatile boolean ending;
    /** Whether the process ends by itself, and not because of a signal. */
    private volatile boolean ended;

    private ServerProcess(ServerFramework framework, Path home, CacheDirectory cache, LaunchLog log) {
        this.home = home;
        this.framework = framework;
        this.cache = cache;
        this.log = log;
    }

    public static ServerProcess create(Path home, LaunchLog log, Map<String, String> facts)
            throws IOException, Refusal {
        CacheDirectory cache =
                CacheDirectory.createInFirst(temporaryDirectories(facts), System.getenv(ServiceManager.SOCKET) != null);
        ServerProcess process = new ServerProcess(ServerFramework.create(home, cache, facts, log), home, cache, log);
        process.framework.onWarning(warning -> log.write(LogLevel.WARN, warning));
        // Every end comes through here: a signal, System.exit, and the last thread's return.
        Runtime.getRuntime().addShutdownHook(process.hook);
        return process;
    }

    /** The data directory comes last: under a read-only root file system it may be all that can be written. */
    private static List<Path> temporaryDirectories(Map<String, String> facts) {
        return Stream.of(
                        Optional.ofNullable(System.getenv("TMPDIR"))
                                .map(Path::of)
                                .filter(Path::isAbsolute),
                        Optional.of(Path.of(System.getProperty("java.io.tmpdir"))),
                        Optional.ofNullable(facts.get(FrameworkFacts.UPDATES))
                                .map(Path::of)
                                .map(Path::getParent))
                .flatMap(Optional::stream)
                .toList();
    }

    /** Tells the service manager as soon as the member serves, on a thread of its own. */
    public void whenServing(Optional<ServiceManager> manager) {
        manager.ifPresent(present ->
                framework.whenServing(() -> new Thread(() -> tell(present), "quoin-notify").start()));
    }

    private void tell(ServiceManager manager) {
        try {
            manager.tellReady(cache.libraries());
        } catch (IOException e) {
            log.write(
                    LogLevel.WARN, "cannot notify the service manager that the member is ready", "error", e.toString());
        }
    }

    /** Refuses to start unless the bundles make up a member. */
    public void requireMember(Settings settings) {
        framework.require((bundles, uninstalled) ->
                MemberBundles.check(bundles, uninstalled, settings, warning -> log.write(LogLevel.WARN, warning)));
    }

    public void start(List<BundleEntry> bundles, Map<String, Map<String, Object>> configurations) throws Refusal {
        NativeCryptography.installOnFirstUse(home, log);
        try {
            framework.start(bundles, configurations);
        } catch (Refusal refusal) {
            // A signal stops the framework while bundles are still being started: that is no failure.
            if (!ending) {
                status = refusal.status();
                throw refusal;
            }
        } catch (IllegalStateException e) {
            if (!ending) {
                throw e;
            }
        }
    }

    /** Applies changes of the configuration files from now on, unless a signal has already stopped the framework. */
    public void follow(ConfigurationWatcher files) {
        try {
            Optional.ofNullable(framework.context()).ifPresent(files::start);
        } catch (IllegalStateException e) {
            if (!ending) {
                throw e;
            }
        }
    }

    /** Waits for the end and returns the exit status. */
    public int await() {
        CompletableFuture<Integer> end = framework.failure().thenApply(this::failed);
        CompletableFuture<Boolean> retired = framework.retirement().thenApply(reason -> end.complete(0));
        Thread watcher = new Thread(
                () -> {
                    try {
                        framework.awaitStop();
                        end.complete(status);
                    } catch (InterruptedException e) {
                        end.complete(1);
                    }
                },
                "quoin-framework-watch");
        watcher.setDaemon(true);
        watcher.start();
        try {
            status = end.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            logWaitingComponents();
            status = end.join();
        } catch (InterruptedException | ExecutionException e) {
            throw new IllegalStateException(e);
        }
        ended = true;
        retired.cancel(false);
        return status;
    }

    /** Names the failures after which the process goes on with another framework. */
    public void fallBackOn(Predicate<String> failures) {
        fallback = failures;
    }

    /** Stops the framework but not the process. Returns false if that failed, or if the process is ending anyway. */
    public boolean discard() throws IOException {
        status = 1;
        try {
            if (!framework.stop()) {
                return false;
            }
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (InterruptedException | BundleException | IllegalStateException e) {
            return false;
        }
        cache.close();
        return true;
    }

    private int failed(String reason) {
        if (fallback.test(reason)) {
            return FALLBACK;
        }
        log.gaveUp(reason);
        return 1;
    }

    private void logWaitingComponents() {
        framework
                .waiting()
                .forEach((component, services) -> log.write(
                        LogLevel.WARN,
                        "component waits for services that no installed feature offers",
                        "component",
                        component,
                        "services",
                        services));
    }

    /** Finds the code outside the launcher that is ending the process. A signal does not pass through {@link Runtime#exit}. */
    private static Optional<StackTraceElement> callerOfExit() {
        return Thread.getAllStackTraces().values().stream()
                .flatMap(frames -> Stream.of(frames)
                        .dropWhile(frame -> !(frame.getClassName().equals("java.lang.Runtime")
                                && frame.getMethodName().equals("exit")))
                        .filter(frame -> !frame.getClassName().startsWith("java."))
                        .limit(1))
                .filter(frame -> !frame.getClassName().startsWith("dev.quoin.launcher."))
                .findFirst();
    }

    private void end() {
        ending = true;
        if (!ended && status == 0) {
            Optional<StackTraceElement> caller = callerOfExit();
            if (caller.isPresent()) {
                // A service manager restarts only a process that has failed.
                status = 1;
                log.write(
                        LogLevel.ERROR,
                        framework.advice().addTo("a bundle called System.exit; shutting down"),
                        "at",
                        caller.orElseThrow());
            } else {
                log.write(LogLevel.INFO, "received signal; shutting down");
                ClientDrain.await(framework, log);
            }
        }
        try {
            if (!framework.stop()) {
                log.write(LogLevel.ERROR, "timed out waiting for bundles to stop");
                status = 1;
            }
            cache.close();
        } catch (InterruptedException | BundleException | IOException e) {
            log.write(LogLevel.WARN, "cannot stop cleanly", "error", e.toString());
        }
        Runtime.getRuntime().halt(status);
    }
}
