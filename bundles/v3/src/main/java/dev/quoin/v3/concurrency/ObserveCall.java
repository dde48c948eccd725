package dev.quoin.v3.concurrency;

import dev.quoin.api.mvcc.WatchSpec;
import dev.quoin.api.server.EtcdError;
import dev.quoin.calls.member.Statuses;
import dev.quoin.rpc.mvccpb.Event;
import dev.quoin.rpc.mvccpb.KeyValue;
import dev.quoin.rpc.v3electionpb.LeaderRequest;
import dev.quoin.rpc.v3electionpb.LeaderResponse;
import dev.quoin.v3.call.EventLoop;
import dev.quoin.v3.call.LeaderMonitor;
import dev.quoin.v3.call.MemberSlot;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Streams the leaders of an election and their values. It reads the next events only when the client keeps up. */
final class ObserveCall extends SessionCall<LeaderRequest, LeaderResponse> implements LeaderMonitor.Dependent {

    /** What the calls of one event loop share. */
    record Shared(EventLoop loop, LeaderMonitor monitor) {}

    private final LeaderMonitor monitor;
    private @Nullable Runnable whenReady;
    private @Nullable KeyValue lastSent;

    ObserveCall(ServerCall<LeaderRequest, LeaderResponse> call, Metadata headers, MemberSlot slot, Shared shared) {
        super(call, headers, slot, shared.loop());
        this.monitor = shared.monitor();
    }

    @Override
    void serve(Session session, LeaderRequest request) {
        if (requiresLeader) {
            monitor.add(this);
        }
        findLeader(session, new KeyQueue(session, request.getName()));
    }

    private void findLeader(Session session, KeyQueue queue) {
        then(session.range(queue.first()), found -> {
            long revision = found.getHeader().getRevision();
            if (found.getKvsCount() > 0) {
                announce(session, found.getKvs(0), revision);
                follow(session, queue, found.getKvs(0), revision);
                return;
            }
            then(session.nextEvents(queue.putsAfter(revision)), puts -> {
                if (puts.isEmpty()) {
                    findLeader(session, queue);
                } else {
                    KeyValue leader = puts.get(0).getKv();
                    announce(session, leader, leader.getModRevision());
                    follow(session, queue, leader, leader.getModRevision());
                }
            });
        });
    }

    private void follow(Session session, KeyQueue queue, KeyValue leader, long revision) {
        if (!call.isReady()) {
            whenReady = () -> follow(session, queue, leader, revision);
            return;
        }
        WatchSpec changes = new WatchSpec(0, leader.getKey(), null, revision + 1, false, false, false);
        then(session.nextEvents(changes), events -> {
            KeyValue latest = null;
            for (Event event : events) {
                if (event.getType() == Event.EventType.DELETE) {
                    latest = null;
                    break;
                }
                latest = event.getKv();
                announce(session, latest, latest.getModRevision());
            }
            if (latest == null) {
                // The leader's key was deleted, or the history was compacted.
                findLeader(session, queue);
            } else {
                follow(session, queue, latest, latest.getModRevision());
            }
        });
    }

    private void announce(Session session, KeyValue leader, long revision) {
        if (!Objects.equals(leader, lastSent)) {
            lastSent = leader;
            send(LeaderResponse.newBuilder()
                    .setHeader(session.header(revision))
                    .setKv(leader)
                    .build());
        }
    }

    @Override
    public void onReady() {
        Runnable next = whenReady;
        whenReady = null;
        if (next != null) {
            next.run();
        }
    }

    @Override
    public void leaderLost() {
        end(Statuses.of(EtcdError.NO_LEADER));
    }

    @Override
    void released() {
        whenReady = null;
        monitor.remove(this);
    }
}
