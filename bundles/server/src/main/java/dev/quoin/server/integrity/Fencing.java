package dev.quoin.server.integrity;

import dev.quoin.api.metrics.Meters;
import dev.quoin.server.config.RebuildAdvice;
import dev.quoin.server.config.StateFile;
import dev.quoin.server.membership.Conditions;
import dev.quoin.server.membership.Conditions.Condition;
import dev.quoin.server.proposal.Workers;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a member whose data is corrupt from serving and leading, also after a restart, until its backend has been replaced by
 * another member's. Any thread.
 *
 * <p>A fenced member still replicates and votes. It sends no snapshot, transfers leadership when it can, and campaigns
 * only after four election time-outs without a leader.
 */
public final class Fencing {

    private static final Logger LOG = LoggerFactory.getLogger(Fencing.class);

    private final StateFile stateFile;
    private final Workers workers;
    private final Conditions conditions;
    private final boolean enabled;
    private final Runnable keepAway;
    private final Supplier<String> repair;
    private final AtomicBoolean noting = new AtomicBoolean();
    private volatile @Nullable String reason;
    private volatile boolean noted;

    /** The reason given to {@link #damaged}; it fences the member once the other voters form a quorum without damage. */
    private volatile @Nullable String damage;

    /**
     * @param stateFile keeps the fence across restarts
     * @param enabled false lets the member serve whatever is found, or was found by an earlier process
     * @param keepAway stops this member from serving and leading; run periodically while it is fenced
     * @param repair supplies the {@link RebuildAdvice}
     */
    public Fencing(
            StateFile stateFile,
            Workers workers,
            Meters meters,
            Conditions conditions,
            boolean enabled,
            Runnable keepAway,
            Supplier<String> repair) {
        this.repair = repair;
        this.conditions = conditions;
        this.enabled = enabled;
        this.stateFile = stateFile;
        this.workers = workers;
        this.keepAway = keepAway;
        meters.gauge(
                "quoin_server_fenced",
                "1 while this member is fenced because its data is corrupt. 0 otherwise.",
                () -> fenced() ? 1 : 0);
    }

    /** Restores a fence from the state file. Call it before the member serves. */
    public void resume() throws IOException {
        String before = stateFile.read().fence();
        if (!before.isEmpty()) {
            conditions.set(Condition.CORRUPT, true);
            if (!enabled) {
                LOG.atError()
                        .addKeyValue("reason", before)
                        .log("this member serves corrupt data: fencing is off" + help());
                return;
            }
            noted = true;
            reason = before;
            LOG.atError().addKeyValue("reason", before).log("this member is fenced from an earlier run" + help());
            keepAway.run();
        }
    }

    private String help() {
        return "; to repair it, " + repair.get();
    }

    public boolean fenced() {
        return reason != null;
    }

    /** Why this member is fenced and how to repair it, for the operator; empty if it is not fenced. */
    public String reason() {
        String why = reason;
        return why == null ? "" : why + help();
    }

    /**
     * A stored record is damaged. A read of that record fails by itself, so the member is fenced only once the other voters
     * form a quorum without damage: if most members are damaged, each serves what it still can. Does not block.
     */
    void damaged(String why) {
        conditions.set(Condition.CORRUPT, true);
        damage = why;
        enforce();
    }

    /** Fences this member. Call it only if a quorum has the correct data. Does not block. */
    synchronized void fence(String why) {
        conditions.set(Condition.CORRUPT, true);
        if (enabled && !fenced()) {
            reason = why;
            LOG.atError()
                    .addKeyValue("reason", why)
                    .log("this member is fenced: it refuses requests and leaves leadership to the others" + help());
            enforce();
        }
    }

    /**
     * If the member is fenced, runs {@code keepAway} and records the fence in the state file. If it is only damaged, asks the
     * other voters again. Called periodically; does not block.
     */
    void enforce() {
        String why = reason;
        if (why == null) {
            String found = damage;
            if (found != null && enabled) {
                var unused = conditions.quorumWithout(Condition.CORRUPT).thenAccept(sound -> {
                    if (sound) {
                        fence(found);
                    }
                });
            }
            return;
        }
        keepAway.run();
        if (!noted && noting.compareAndSet(false, true) && !workers.maintain(() -> writeDown(why))) {
            noting.set(false);
        }
    }

    private void writeDown(String why) {
        try {
            stateFile.update(state -> state.withFence(why));
            noted = true;
        } catch (IOException e) {
            LOG.atError().setCause(e).log("failed to record the fence in the state file; will retry");
        } finally {
            noting.set(false);
        }
    }
}
