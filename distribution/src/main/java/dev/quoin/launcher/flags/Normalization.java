package dev.quoin.launcher.flags;

import dev.quoin.gocompat.flags.FlagValueException;
import dev.quoin.launcher.flags.Refusal.Form;
import dev.quoin.lib.log.LogLevel;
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
        for (String name : List.of("log-level", "log-format")) {
            if (settings.text(name).isEmpty()) {
                settings.forget(name);
            }
        }
        Spellings spellings = new Spellings(settings, warning -> log.write(LogLevel.WARN, warning));
        try {
            spellings.retention();
        } catch (FlagValueException e) {
            throw new Refusal(Form.FATAL, String.valueOf(e.getMessage()));
        }
        spellings.initialCluster();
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
