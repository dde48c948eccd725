package dev.quoin.launcher.flags;

import dev.quoin.lib.log.LogLevel;
import dev.quoin.settings.flags.Flag;
import dev.quoin.settings.flags.Flag.Status;
import dev.quoin.settings.flags.Level;
import dev.quoin.settings.flags.Protections;
import dev.quoin.settings.flags.Settings;
import java.util.ArrayList;
import java.util.List;

/** Derives settings from the given ones: drops flags of other compatibility levels, and fills in dependent defaults. */
final class Completion {
    private static final String DEFAULT_NAME = "default";

    private final Settings settings;
    private final LaunchLog log;

    Completion(Settings settings, LaunchLog log) {
        this.settings = settings;
        this.log = log;
    }

    /** Drops, with a warning, the flags that the chosen level lacks and those that Quoin ignores. A protection holds at every level. */
    void drop() {
        for (String name : new ArrayList<>(settings.explicit())) {
            Flag flag = settings.table().get(name);
            if (settings.isLevelChosen() && !flag.knownAt(settings.level()) && !Protections.includes(flag)) {
                log.write(
                        LogLevel.WARN,
                        "flag belongs to another version of etcd than --compatibility-level, ignoring",
                        "flag",
                        "--" + name,
                        "compatibility-level",
                        settings.level().toString());
                settings.forget(name);
            } else if (flag.status() == Status.IGNORED) {
                log.write(LogLevel.WARN, "flag is not acted on by Quoin, ignoring", "flag", "--" + name);
                settings.forget(name);
            }
        }
    }

    /** Applies a rule that etcd has for flags, but not for a configuration file. Runs before validation. */
    void completeCommandLine() {
        if (settings.isExplicit("listen-client-urls")
                && !settings.isExplicit("advertise-client-urls")
                && !settings.listsMembers()) {
            settings.clear("advertise-client-urls");
        }
    }

    void complete() {
        if (settings.isOn("debug") || settings.text("log-level").equals("debug")) {
            settings.replace("enable-pprof", true);
        }
        if (settings.level() == Level.V3_3 && settings.list("cors").isEmpty()) {
            // 3.3 sends no headers of CORS by default, not even to programs. No browser sends this origin.
            settings.replace("cors", List.of("none"));
        }
        if (settings.isExplicit("log-output")) {
            log.write(LogLevel.WARN, "--log-output is the old name of --log-outputs", "flag", "--log-output");
            if (!settings.isExplicit("log-outputs")) {
                settings.replace("log-outputs", settings.list("log-output"));
            }
        }
        if (settings.isOn("join-replace") && !settings.joins() && !settings.listsMembers()) {
            log.write(
                    LogLevel.WARN,
                    "--join-replace has no effect without --join or --members: this member would bootstrap a new cluster if it lost its data");
        }
        boolean discovered = !settings.text("discovery").isEmpty()
                || !settings.text("discovery-srv").isEmpty()
                || !settings.list("discovery-endpoints").isEmpty()
                || settings.joins()
                || settings.listsMembers();
        if (discovered && !settings.isExplicit("initial-cluster")) {
            settings.clear("initial-cluster");
        }
    }

    /**
     * Derives the defaults of {@code --initial-cluster} and {@code --data-dir} from the name. Runs after validation.
     */
    void nameMember() {
        String name = settings.text("name");
        List<String> peerUrls = settings.list("initial-advertise-peer-urls");
        if (!name.equals(DEFAULT_NAME) && !settings.listsMembers() && !settings.isExplicit("initial-cluster")) {
            settings.replace("initial-cluster", InitialCluster.of(name, peerUrls));
        }
        if (settings.text("data-dir").isEmpty()) {
            settings.replace("data-dir", name + ".etcd");
            log.defaultDataDir(name + ".etcd");
        }
    }
}
