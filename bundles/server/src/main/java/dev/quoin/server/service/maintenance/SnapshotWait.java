package dev.quoin.server.service.maintenance;

import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Reply;
import dev.quoin.server.proposal.Guard.Action;
import dev.quoin.server.service.MemberContext;
import dev.quoin.server.service.RequestPipeline;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds a client's snapshot back until this member has applied every acknowledged write. A member that serves no reads, or stays
 * without a leader, may have the last copy of the data, so it gives what it has. Any thread.
 */
final class SnapshotWait {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotWait.class);

    /** An ordinary election is over within this many election time-outs. */
    private static final int ELECTION_TIMEOUTS = 3;

    private final MemberContext member;
    private final RequestPipeline pipeline;

    SnapshotWait(MemberContext member, RequestPipeline pipeline) {
        this.member = member;
        this.pipeline = pipeline;
    }

    /** Runs {@code send}, or fails the reply if the member stays behind its leader for the time-out of a request. */
    void then(Reply<?> reply, Runnable send) {
        Wait wait = new Wait(reply, send);
        if (pipeline.guard().refusal(Action.SERIALIZABLE_READ) != null) {
            wait.sendUnconfirmed();
            return;
        }
        pipeline.reads().whenLinearizable(failure -> {
            if (failure != null) {
                wait.giveUp(failure);
            } else if (wait.end()) {
                send.run();
            }
        });
        if (!wait.ended.get()) {
            pipeline.timer()
                    .after(ELECTION_TIMEOUTS * member.options().raft().electionMillis(), wait::sendIfLeaderless);
            // A confirmed read waits for its index without a limit, and the caller holds one of few slots.
            pipeline.timer()
                    .after(
                            member.options().requestTimeoutMillis(),
                            () -> wait.giveUp(new MemberException(EtcdError.TIMEOUT)));
        }
    }

    /** A learner holds no election, so it goes on naming a leader that is gone. */
    private boolean hasLeader() {
        long leader = member.loop().leader();
        return leader != 0 && (leader == member.id() || member.transport().activeSince(leader) != 0);
    }

    private final class Wait {
        private final AtomicBoolean ended = new AtomicBoolean();
        private final Reply<?> reply;
        private final Runnable send;

        Wait(Reply<?> reply, Runnable send) {
            this.reply = reply;
            this.send = send;
        }

        /** Returns true only once. */
        boolean end() {
            return !ended.getAndSet(true);
        }

        void sendUnconfirmed() {
            if (end()) {
                LOG.warn("this member has no leader or serves no reads, so its snapshot may lack acknowledged writes");
                send.run();
            }
        }

        void sendIfLeaderless() {
            if (!hasLeader()) {
                sendUnconfirmed();
            }
        }

        void giveUp(MemberException failure) {
            sendIfLeaderless();
            if (end()) {
                reply.failed(failure);
            }
        }
    }
}
