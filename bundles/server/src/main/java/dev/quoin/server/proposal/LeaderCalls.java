package dev.quoin.server.proposal;

import dev.quoin.api.env.Clock;
import dev.quoin.api.peer.PeerRequest;
import dev.quoin.api.peer.PeerRequests;
import dev.quoin.api.peer.PeerResponse;
import dev.quoin.api.server.EtcdError;
import dev.quoin.server.concurrent.MemberExecutors.Timer;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.Membership;
import dev.quoin.server.raft.RaftLoop;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Sends a request to the leader's peer port. It tries each of the leader's URLs in turn, and repeats that until the
 * {@link Caller} accepts a response or the time-out passes. Does not block; callbacks run on any thread.
 */
public final class LeaderCalls {

    /** Most calls under way; more are refused as too many. */
    private static final int CALLS_MAX = 10_000;

    /** The pause after all of the leader's URLs have been tried without an accepted response. */
    private static final long PAUSE_MILLIS = 50;

    private final RaftLoop loop;
    private final Membership membership;
    private final PeerRequests peers;
    private final Timer ticker;
    private final Clock clock;
    private final long timeoutNanos;
    private final long electionMillis;
    private final Set<Call> open = Collections.synchronizedSet(new LinkedHashSet<>());
    private volatile boolean closed;

    /** A POST request. */
    @SuppressWarnings("ArrayRecordComponent") // the body is handed through, never compared
    public record Question(String path, Map<String, String> headers, byte[] body) {}

    /** Handles the outcome of one call. A task that a method returns ends the call, and is run to deliver the result. */
    public interface Caller {

        /** Called instead of sending while this member is the leader; null to retry after a pause. */
        @Nullable
        Runnable here();

        /** Interprets a response; null to reject it and try the next URL. */
        @Nullable
        Runnable take(PeerResponse response);

        /** Whether the leader may have proposed an entry for a request whose answer was lost. */
        default boolean proposes() {
            return false;
        }

        /** The call timed out without an accepted response, there are too many calls, or the member stopped. */
        void failed(EtcdError error);
    }

    public LeaderCalls(
            RaftLoop loop,
            Membership membership,
            PeerRequests peers,
            Timer ticker,
            Clock clock,
            long timeoutMillis,
            long electionMillis) {
        this.loop = loop;
        this.membership = membership;
        this.peers = peers;
        this.ticker = ticker;
        this.clock = clock;
        this.timeoutNanos = TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        this.electionMillis = electionMillis;
    }

    /** Starts a call. Each round goes to the member that is the leader then. */
    public void ask(Question question, Caller caller) {
        if (open.size() >= CALLS_MAX) {
            caller.failed(EtcdError.TOO_MANY_REQUESTS);
            return;
        }
        Call call = new Call(question, caller, clock.nanos() + timeoutNanos);
        open.add(call);
        if (closed) {
            call.fail(EtcdError.STOPPED);
        } else {
            call.round(0);
        }
    }

    /** Sends the open calls to the new leader at once. A late response of the former leader still counts. */
    public void leaderChanged() {
        ticker.now(() -> List.copyOf(open).forEach(Call::leaderChanged));
    }

    /** Fails all open and future calls. */
    public void stopped() {
        closed = true;
        List.copyOf(open).forEach(call -> call.fail(EtcdError.STOPPED));
    }

    private final class Call {
        private final Question question;
        private final Caller caller;
        private final long deadlineNanos;
        private volatile boolean sent;

        /** The leader to which the current round goes, or 0. */
        private volatile long target;

        /** The number of rounds that have begun. Only the last one is continued after a failure. */
        private final AtomicInteger rounds = new AtomicInteger();

        Call(Question question, Caller caller, long deadlineNanos) {
            this.question = question;
            this.caller = caller;
            this.deadlineNanos = deadlineNanos;
        }

        void fail(EtcdError error) {
            end(() -> caller.failed(error));
        }

        private void end(Runnable answer) {
            if (open.remove(this)) {
                answer.run();
            }
        }

        void leaderChanged() {
            // A second request could propose a second entry while the first is unanswered.
            if (target != loop.leader() && !(sent && caller.proposes())) {
                round(rounds.get());
            }
        }

        private void round(int previous) {
            int round = previous + 1;
            if (!open.contains(this) || !rounds.compareAndSet(previous, round)) {
                return;
            }
            target = loop.leader();
            if (loop.leading()) {
                Runnable answer = caller.here();
                if (answer == null) {
                    pause(round, PAUSE_MILLIS, EtcdError.TIMEOUT);
                } else {
                    end(answer);
                }
                return;
            }
            ClusterMember leader = membership.member(target);
            if (leader == null || leader.peerUrls().isEmpty()) {
                // Clients take "no leader" to mean that nothing was applied.
                pause(round, electionMillis, sent && caller.proposes() ? EtcdError.TIMEOUT : EtcdError.NO_LEADER);
            } else {
                next(round, leader.peerUrls(), 0);
            }
        }

        @SuppressWarnings("FutureReturnValueIgnored") // answered() takes the outcome, good or bad
        private void next(int round, List<String> urls, int at) {
            long left = deadlineNanos - clock.nanos();
            if (left <= 0) {
                fail(EtcdError.TIMEOUT);
            } else if (at == urls.size()) {
                pause(round, PAUSE_MILLIS, EtcdError.TIMEOUT);
            } else {
                sent = true;
                Duration timeout = Duration.ofNanos(left);
                peers.send(new PeerRequest(
                                urls.get(at), "POST", question.path(), question.headers(), question.body(), timeout))
                        .whenComplete((response, failure) -> answered(round, response, urls, at));
            }
        }

        private void answered(int round, @Nullable PeerResponse response, List<String> urls, int at) {
            Runnable answer = response == null ? null : caller.take(response);
            if (answer != null) {
                end(answer);
            } else if (rounds.get() == round) {
                next(round, urls, at + 1);
            }
        }

        private void pause(int round, long millis, EtcdError late) {
            long left = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - clock.nanos());
            if (left <= 0) {
                fail(late);
            } else {
                ticker.after(Math.min(millis, left), () -> round(round));
            }
        }
    }
}
