package dev.quoin.launcher.flags;

import dev.quoin.settings.flags.Level;
import dev.quoin.settings.flags.Settings;
import java.util.ArrayList;
import java.util.List;

/** The settings that etcd logs when it starts. None of them is a secret. */
public final class LoggedSettings {
    private static final List<String> ALWAYS = List.of(
            "name",
            "data-dir",
            "wal-dir",
            "force-new-cluster",
            "snapshot-count",
            "max-wals",
            "max-snapshots",
            "initial-advertise-peer-urls",
            "listen-peer-urls",
            "advertise-client-urls",
            "listen-client-urls",
            "listen-metrics-urls",
            "initial-cluster-state",
            "quota-backend-bytes",
            "max-request-bytes",
            "max-concurrent-streams");

    private LoggedSettings() {}

    /** The given keys and values, followed by those of the settings. */
    public static Object[] after(Settings settings, Object... first) {
        List<Object> fields = new ArrayList<>(List.of(first));
        ALWAYS.forEach(name -> fields.addAll(List.of(name, settings.value(name))));
        if (settings.level().compareTo(Level.V3_6) >= 0) {
            String stage = settings.text("v2-deprecation");
            fields.addAll(List.of("snapshot-catchup-entries", settings.value("snapshot-catchup-entries")));
            fields.addAll(List.of("v2-deprecation", stage.endsWith("skip-check") ? stage : "write-only"));
        }
        return fields.toArray();
    }
}
