package dev.quoin.server.integrity;

import dev.quoin.api.metrics.Meters;
import dev.quoin.api.raft.LogPosition;
import dev.quoin.api.raft.Raft;
import dev.quoin.server.config.MemberState;
import dev.quoin.server.config.StateFile;
import dev.quoin.server.proposal.Workers;
import dev.quoin.server.raft.RaftLoop;
import java.io.IOException;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Clears {@link MemberState#lostEntries} once {@link Raft#owesEntries()} reports that the log durably has those entries again.
 * Run periodically; any thread.
 */
public final class LogRefill implements Runnable {

    public static final long INTERVAL_MILLIS = 250;

    private static final Logger LOG = LoggerFactory.getLogger(LogRefill.class);

    private final StateFile stateFile;
    private final RaftLoop loop;
    private final Workers workers;
    private final LogPosition acknowledged;
    private volatile boolean owing;

    /** @param acknowledged the last lost entry; {@link LogPosition#START} if none was lost */
    public LogRefill(StateFile stateFile, LogPosition acknowledged, RaftLoop loop, Workers workers, Meters meters) {
        this.stateFile = stateFile;
        this.loop = loop;
        this.workers = workers;
        this.acknowledged = acknowledged;
        this.owing = !Objects.equals(acknowledged, LogPosition.START);
        meters.gauge(
                "quoin_server_log_owes_entries",
                "1 while entries that this member acknowledged, and its disk lost, have not come back. 0 otherwise.",
                () -> owing ? 1 : 0);
    }

    /** Describes the missing entries for the operator; empty if there are none. */
    public String missing() {
        return owing
                ? "entries up to " + acknowledged.index()
                        + " were acknowledged or applied, and are missing from the WAL; the leader sends them again"
                : "";
    }

    @Override
    public void run() {
        if (owing) {
            loop.inspect(raft -> {
                if (!raft.owesEntries()) {
                    workers.maintain(this::settle);
                }
            });
        }
    }

    private void settle() {
        try {
            stateFile.update(MemberState::withoutLostEntries);
            if (owing) {
                LOG.info(
                        "the log has all entries again up to {}; this member votes and campaigns as before",
                        acknowledged);
                owing = false;
            }
        } catch (IOException e) {
            LOG.atError().setCause(e).log("failed to clear the lost entries in the state file; will retry");
        }
    }
}
