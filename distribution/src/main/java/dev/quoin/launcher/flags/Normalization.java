package dev.quoin.launcher.flags;

import dev.quoin.gocompat.flags.FlagValueException;
import dev.quoin.launcher.flags.Refusal.Form;
import dev.quoin.lib.log.LogLevel;
import dev.quoin.settings.flags.Level;
import dev.quoin.settings.flags.ListedDefaults;
import dev.quoin.settings.flags.Settings;
import dev.quoin.settings.flags.Spellings;
import java.util.List;

/** Rewrites the spellings that etcd accepts into the one form that the bundles read. */
final class Normalization {
    private final Settings settings;
    private final LaunchLog log;

    Normalization(Settings settings, LaunchLog log) {
        this.settings = settings;
        this.log = log;
    }

    void apply() throws Refusal {
        refuseUndecodable();
        if (settings.level().compareTo(Level.V3_6) >= 0) {
            checkDeprecated();
        }
        for (String name : List.of("log-level", "log-format")) {
            if (settings.text(name).isEmpty()) {
                settings.forget(name);
            }
        }
        Spellings spellings = new Spellings(settings, warning -> log.write(LogLevel.WARN, warning));
        try {
            spellings.retention();
            new ListedDefaults(settings).apply();
        } catch (FlagValueException e) {
            throw new Refusal(Form.FATAL, String.valueOf(e.getMessage()));
        }
        spellings.initialCluster();
    }

    private void checkDeprecated() throws Refusal {
        if (settings.isExplicit("max-snapshots")) {
            log.write(LogLevel.WARN, "--max-snapshots is deprecated in 3.6 and will be decommissioned in 3.8.");
        }
        if (!settings.isExplicit("v2-deprecation")) {
            return;
        }
        String stage = settings.text("v2-deprecation");
        if (stage.equals("not-yet") && settings.text("config-file").isEmpty()) {
            throw new Refusal(
                    Form.USAGE,
                    "invalid value \"not-yet\" for flag -v2-deprecation: invalid value \"not-yet\"; from level 3.6 on, leave the flag out");
        }
        if (!stage.endsWith("skip-check")) {
            log.write(
                    LogLevel.WARN,
                    "--v2-deprecation is deprecated and scheduled for removal in v3.8. The default value is enforced, ignoring user input.");
        }
    }

    /** The JVM replaces bytes that are not UTF-8: a path with them would name another file. */
    private void refuseUndecodable() throws Refusal {
        for (String name : settings.explicit()) {
            if (settings.value(settings.table().get(name)).toString().indexOf('\uFFFD') >= 0) {
                throw new Refusal(Form.VERIFY, "the value of --" + name + " is not valid UTF-8");
            }
        }
    }
}
