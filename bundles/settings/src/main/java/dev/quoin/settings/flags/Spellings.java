package dev.quoin.settings.flags;

import dev.quoin.gocompat.flags.FlagValueException;
import dev.quoin.gocompat.flags.GoDuration;
import dev.quoin.gocompat.flags.Quoted;
import dev.quoin.gocompat.net.EtcdUrls;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Rewrites text flags that have several spellings into the one that the bundles read. */
public final class Spellings {
    private static final String AUTO_RETENTION = "auto";

    private static final String RETENTION = "auto-compaction-retention";
    private static final String MODE = "auto-compaction-mode";

    private final Settings settings;
    private final Consumer<String> warnings;

    public Spellings(Settings settings, Consumer<String> warnings) {
        this.settings = settings;
        this.warnings = warnings;
    }

    public void retention() throws FlagValueException {
        if (settings.text(RETENTION).isEmpty()) {
            settings.forget(RETENTION);
        }
        String text = settings.text(RETENTION);
        String mode = settings.text(MODE);
        if (mode.isEmpty()) {
            settings.forget(MODE);
        }
        if (text.equals(AUTO_RETENTION)) {
            return;
        }
        if (text.matches("\\+?\\d{1,18}")) {
            long amount = Long.parseLong(text);
            if (mode.isEmpty() && amount != 0) {
                warnings.accept("--" + MODE + " is empty: automatic compaction is off");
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
                warnings.accept("--" + RETENTION + " is a duration, and counts as one revision a nanosecond");
                settings.replace(RETENTION, nanos.toBigInteger().toString());
            } else if (!text.matches("(\\d+(ms|h|m|s))+")) {
                settings.replace(RETENTION, GoDuration.millisOfNanos(nanos) + "ms");
            }
        } catch (FlagValueException e) {
            throw new FlagValueException("error parsing CompactionRetention: " + e.getMessage());
        }
    }

    /** Member ids are hashes of the URLs with their schemes in lower case. */
    public void initialCluster() {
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
