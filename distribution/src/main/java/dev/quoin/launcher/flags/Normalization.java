package dev.quoin.launcher.flags;

import dev.quoin.launcher.flags.Refusal.Form;
import dev.quoin.lib.log.LogLevel;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;

/** Rewrites the spellings that etcd accepts into the one form that the bundles read. */
final class Normalization {
    private static final String RETENTION = "auto-compaction-retention";
    private static final String MODE = "auto-compaction-mode";

    private final Settings settings;
    private final LaunchLog log;

    Normalization(Settings settings, LaunchLog log) {
        this.settings = settings;
        this.log = log;
    }

    void apply() throws Refusal {
        refuseUndecodable();
        for (String name : List.of("log-level", "log-format", RETENTION)) {
            if (settings.text(name).isEmpty()) {
                settings.forget(name);
            }
        }
        retention();
        initialCluster();
    }

    /** The JVM replaces bytes that are not UTF-8: a path with them would name another file. */
    private void refuseUndecodable() throws Refusal {
        for (String name : settings.explicit()) {
            if (settings.value(settings.table().get(name)).toString().indexOf('\uFFFD') >= 0) {
                throw new Refusal(Form.VERIFY, "the value of --" + name + " is not valid UTF-8");
            }
        }
    }

    private void retention() throws Refusal {
        String text = settings.text(RETENTION);
        String mode = settings.text(MODE);
        if (mode.isEmpty()) {
            settings.forget(MODE);
        }
        if (text.matches("\\+?\\d{1,18}")) {
            long amount = Long.parseLong(text);
            if (mode.isEmpty() && amount != 0) {
                log.write(LogLevel.WARN, "--" + MODE + " is empty: automatic compaction is off");
            }
            settings.replace(RETENTION, mode.isEmpty() ? "0" : Long.toString(amount));
            return;
        }
        try {
            BigDecimal nanos = GoDuration.nanos(text);
            if (nanos.signum() < 0) {
                throw new FlagValueException("negative duration " + Quoted.text(text));
            }
            if (mode.equals("revision")) {
                log.write(LogLevel.WARN, "--" + RETENTION + " is a duration, and counts as one revision a nanosecond");
                settings.replace(RETENTION, nanos.toBigInteger().toString());
            } else if (!text.matches("(\\d+(ms|h|m|s))+")) {
                settings.replace(RETENTION, GoDuration.millisOfNanos(nanos) + "ms");
            }
        } catch (FlagValueException e) {
            throw new Refusal(Form.FATAL, "error parsing CompactionRetention: " + e.getMessage());
        }
    }

    /** Member ids are hashes of the URLs with their schemes in lower case. */
    private void initialCluster() {
        if (!settings.isExplicit("initial-cluster")) {
            return;
        }
        List<String> members = new ArrayList<>();
        for (String member : settings.text("initial-cluster").split(",", -1)) {
            int url = member.indexOf('=') + 1;
            if (!member.isEmpty()) {
                members.add(member.substring(0, url) + EtcdUrls.normalized(member.substring(url)));
            }
        }
        settings.replace("initial-cluster", String.join(",", members));
    }
}
