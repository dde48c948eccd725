package dev.quoin.launcher;

import dev.quoin.common.karaf.FeatureFile.BundleEntry;
import dev.quoin.launcher.flags.Build;
import dev.quoin.launcher.flags.Launch;
import dev.quoin.launcher.flags.LaunchLog;
import dev.quoin.launcher.flags.LoggedSettings;
import dev.quoin.launcher.flags.ProxyMode;
import dev.quoin.launcher.flags.Refusal;
import dev.quoin.launcher.framework.ConfigurationFiles;
import dev.quoin.launcher.framework.ConfigurationWatcher;
import dev.quoin.launcher.framework.FeatureList;
import dev.quoin.launcher.framework.FrameworkFacts;
import dev.quoin.launcher.process.HeapTrimmer;
import dev.quoin.launcher.process.JulLines;
import dev.quoin.launcher.process.NetworkDefaults;
import dev.quoin.launcher.process.ServerProcess;
import dev.quoin.launcher.process.ServiceManager;
import dev.quoin.launcher.process.WritableDirectories;
import dev.quoin.launcher.proxy.ProxyCommand;
import dev.quoin.launcher.proxy.ProxyPlan;
import dev.quoin.lib.log.EtcdLog;
import dev.quoin.lib.log.LogLevel;
import dev.quoin.lib.log.LogSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The entry point of {@code bin/etcd}: runs a member or a proxy until it is stopped. */
public final class Main {
    private static final String CLUSTER_FULL = "discovery: cluster is full";

    private Main() {}

    public static void main(String[] arguments) throws IOException {
        if (ProxyCommand.handles(Arrays.asList(arguments))) {
            System.exit(runCommand(Arrays.asList(arguments)));
        }
        Launch launch = new Launch(System.out, System.err, System.getenv(), EtcdLog::open);
        Optional<Launch.Plan> plan = launch.plan(Arrays.asList(arguments));
        if (plan.isEmpty()) {
            System.out.flush();
            System.exit(launch.status());
        }
        plan.orElseThrow().loggingTo(System.getProperties());
        run(plan.orElseThrow(), prepare());
    }

    /** Sets up the JVM and the system properties that bundles read, and returns the distribution's directory. */
    private static Path prepare() {
        System.setProperty("java.util.logging.config.class", JulLines.Configuration.class.getName());
        System.setProperty("io.netty.jfr.enabled", "false");
        NetworkDefaults.apply();
        HeapTrimmer.start();
        return Path.of(System.getProperty("quoin.home", ".")).toAbsolutePath();
    }

    private static int runCommand(List<String> arguments) throws IOException {
        ProxyCommand command = new ProxyCommand(System.out, System.err, System.getenv());
        Optional<ProxyCommand.Start> start = command.read(arguments);
        if (start.isEmpty()) {
            System.out.flush();
            return command.status();
        }
        // The table of memory shares then keeps no room for a log and a store.
        System.setProperty("quoin.proxy", "true");
        LogSettings logging = start.get().logging();
        logging.to(System.getProperties());
        return start.get().plan().run(prepare(), LaunchLog.of(EtcdLog::open, logging));
    }

    private static void run(Launch.Plan plan, Path home) throws IOException {
        LaunchLog log = plan.log();
        ServerProcess process;
        try {
            if (ProxyMode.isProxy(plan.settings())) {
                System.exit(ProxyPlan.v2(plan).run(home, log));
            }
            String variable = System.getenv().getOrDefault("QUOIN_FEATURES", "");
            List<String> features = FeatureList.withImplied(FeatureList.chosen(home, variable), plan.settings());
            FeatureList known = FeatureList.of(home);
            List<BundleEntry> bundles = known.expand(features);
            log.write(
                    LogLevel.INFO,
                    "starting an etcd server",
                    LoggedSettings.after(
                            plan.settings(),
                            "etcd-version",
                            plan.settings().level().announced(),
                            "quoin-release",
                            Build.release(),
                            "revision",
                            Build.revision(),
                            "java-version",
                            Runtime.version().toString(),
                            "features",
                            features));
            WritableDirectories.check(
                    plan.settings().text("data-dir"), plan.settings().text("wal-dir"));
            Path etc = ConfigurationFiles.directory(home, System.getenv());
            ConfigurationWatcher files = new ConfigurationWatcher(etc, plan.configurations(), log);
            Map<String, Map<String, Object>> configurations = files.initial();
            // From here on the process chooses the exit status, and knows only of its own refusals.
            process = ServerProcess.create(home, log, FrameworkFacts.of(plan.settings(), known, features));
            process.whenServing(Optional.ofNullable(System.getenv(ServiceManager.SOCKET))
                    .filter(socket -> !socket.isEmpty())
                    .map(ServiceManager::new));
            process.fallBackOn(reason -> ProxyMode.fallsBack(plan.settings()) && reason.contains(CLUSTER_FULL));
            process.requireMember(plan.settings());
            process.start(bundles, configurations);
            process.follow(files);
        } catch (Refusal refusal) {
            log.fatal(refusal.reason());
            System.exit(1);
            return;
        }
        int status = process.await();
        if (status == ServerProcess.FALLBACK) {
            log.write(LogLevel.WARN, "discovery cluster is full, falling back to proxy", "fallback-proxy", "proxy");
            status = process.discard() ? ProxyPlan.v2(plan).run(home, log) : 1;
        }
        System.exit(status);
    }
}
