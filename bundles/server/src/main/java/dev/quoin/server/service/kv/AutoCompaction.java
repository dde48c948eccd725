package dev.quoin.server.service.kv;

import dev.quoin.server.concurrent.MemberExecutors.Timer;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Schedules the {@link Compactor}, and replaces it when the settings change while the member runs. */
public final class AutoCompaction {

    private static final Logger LOG = LoggerFactory.getLogger(AutoCompaction.class);

    private final Timer ticker;
    private final Function<Retention, Compactor> compactors;
    /** The active compactor; a replaced one is not run again. */
    private volatile @Nullable Compactor current;

    // Guarded by this.
    private String givenMode = "periodic";
    private volatile String givenRetention = "";
    private boolean autoByDefault;

    public AutoCompaction(Timer ticker, Function<Retention, Compactor> compactors) {
        this.ticker = ticker;
        this.compactors = compactors;
    }

    /**
     * Replaces the compactor, which restarts the retention period. Invalid settings are logged and ignored, because an OSGi
     * container passes them on without the launcher's validation.
     *
     * @param given the retention, or the empty string for the store's default
     */
    public synchronized void configure(String mode, String given) {
        String retention = given.isEmpty() && autoByDefault ? Retention.AUTO : given;
        Optional<Retention> parsed;
        try {
            parsed = Retention.parse(mode, retention);
        } catch (IllegalArgumentException e) {
            LOG.atError().addKeyValue("error", e.getMessage()).log("automatic compaction stays as it was");
            return;
        }
        givenMode = mode;
        givenRetention = given;
        Compactor next = parsed.map(compactors).orElse(null);
        current = next;
        if (next != null) {
            ticker.now(() -> round(next));
        }
    }

    /** Sets the store's default, which holds unless a retention is given. */
    synchronized void defaultToAuto(boolean isAuto) {
        boolean changes = isAuto != autoByDefault && givenRetention.isEmpty();
        autoByDefault = isAuto;
        if (changes) {
            configure(givenMode, "");
        }
    }

    boolean isOn() {
        return current != null;
    }

    /** Returns whether the retention is {@link Retention#AUTO}, as it was given or as the store's default. Any thread. */
    boolean isAuto(boolean byDefault) {
        String given = givenRetention;
        return given.isEmpty() ? byDefault : given.equals(Retention.AUTO);
    }

    private void round(Compactor compactor) {
        if (compactor == current) {
            try {
                compactor.run();
            } finally {
                ticker.after(compactor.intervalMillis(), () -> round(compactor));
            }
        }
    }
}
