package dev.quoin.client.connection;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.rpc.etcdserverpb.LeaseKeepAliveRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.etcdserverpb.WatchRequest;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import dev.quoin.rpc.mvccpb.Event;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** When a connection has stalled, by a clock that the test moves. */
final class EndpointTest {
    private static final long TICK = 1_000_000;
    private static final RangeRequest SERIALIZABLE =
            RangeRequest.newBuilder().setSerializable(true).build();

    private final Settings settings = new Settings(() -> null);
    private final Transport transport = new Transport(settings);
    private final Member member = new Member();
    private final Member otherMember = new Member();
    private final Probes probes = new Probes(new Tokens(member, transport, settings), settings);
    private long now;
    private final Endpoint used = new Endpoint(member, TICK, () -> ++now);
    private final Endpoint other = new Endpoint(otherMember, TICK, () -> ++now);

    @AfterEach
    void stop() {
        transport.close();
    }

    private void pass(int ticks) {
        for (int i = 0; i < ticks; i++) {
            now += TICK;
            used.tick(false);
            other.tick(false);
        }
    }

    private boolean isLeft() {
        return used.isOutdoneBy(other, Endpoint.STALL_TICKS);
    }

    /** Whether a connection has stalled on which something happens in each tick after a probe. */
    private boolean stallsDespite(Runnable step) {
        used.probe(probes);
        for (int i = 0; i < 3 * Endpoint.STALL_TICKS; i++) {
            pass(1);
            step.run();
        }
        return used.isStalled();
    }

    @Test
    void callsThatCompleteAreProgress() {
        assertThat(stallsDespite(() -> new AttemptProgress(used).part(PutRequest.getDefaultInstance(), 20)))
                .isFalse();
    }

    @Test
    void eventsAreProgress() {
        WatchResponse events =
                WatchResponse.newBuilder().addEvents(Event.getDefaultInstance()).build();
        assertThat(stallsDespite(() -> new AttemptProgress(used).message(WatchRequest.getDefaultInstance(), events)))
                .isFalse();
    }

    @Test
    void anyResponseThatIsAheadOfTheProbeIsProgressUntilItEnds() {
        AttemptProgress earlier = new AttemptProgress(used);
        assertThat(stallsDespite(() -> earlier.part(SERIALIZABLE, 1400))).isFalse();
        pass(Endpoint.STALL_TICKS);
        assertThat(used.isStalled()).isTrue();
    }

    @Test
    void whatAStalledMemberStillAnswersIsNoProgress() {
        AttemptProgress renewals = new AttemptProgress(used);
        renewals.message(LeaseKeepAliveRequest.getDefaultInstance(), "");
        assertThat(stallsDespite(() -> {
                    renewals.part(LeaseKeepAliveRequest.getDefaultInstance(), 40);
                    new AttemptProgress(used).part(SERIALIZABLE, 1400);
                    new AttemptProgress(used)
                            .message(WatchRequest.getDefaultInstance(), WatchResponse.getDefaultInstance());
                }))
                .isTrue();
    }

    @Test
    void silenceIsNoStallWhileALargeRequestMayBeOnItsWay() {
        used.attempts.add(new Unanswered(used.now(), 1 << 20));
        assertThat(stallsDespite(() -> {})).isFalse();
        new AttemptProgress(used).part(SERIALIZABLE, 20);
        assertThat(used.isStalled()).isTrue();
    }

    @Test
    void callsMoveOnlyToAMemberThatIsMuchFaster() {
        used.probe(probes);
        other.probe(probes);
        pass(3);
        otherMember.answer(0);
        pass(8);
        assertThat(isLeft()).isFalse();
        pass(2);
        assertThat(isLeft()).isTrue();
    }

    @Test
    void theTimeWithoutAQuorumIsNoEvidence() {
        used.probe(probes);
        other.probe(probes);
        pass(32);
        other.probe(probes);
        otherMember.answer(1);
        pass(Endpoint.STALL_TICKS - 1);
        assertThat(isLeft()).isFalse();
        pass(1);
        assertThat(isLeft()).isTrue();
    }

    @Test
    void aCallThatProbesOvertakeIsLostOnlyIfAProbeIsLostToo() {
        Unanswered call = new Unanswered(used.now(), 0);
        used.probe(probes);
        member.answer(0);
        pass(8);
        assertThat(used.hasLost(call)).isFalse();
        used.probe(probes);
        used.probe(probes);
        member.answer(2);
        pass(Endpoint.STALL_TICKS);
        assertThat(used.hasLost(call)).isTrue();
        assertThat(used.isSuspect()).isFalse();
    }

    @Test
    void aWriteWaitsForOneAnswerAndOnlyIfItHasTheTime() {
        pass(6);
        assertThat(used.needsHealthCheck(now, 20 * TICK)).isTrue();
        assertThat(used.needsHealthCheck(now - 12 * TICK, 20 * TICK)).isFalse();
        assertThat(used.needsHealthCheck(now, 2 * TICK)).isFalse();
    }

    private record Unanswered(long started, int requestBytes) implements OpenAttempt {
        @Override
        public boolean awaitsResponse() {
            return true;
        }

        @Override
        public boolean isLogin() {
            return false;
        }

        @Override
        public void abandon() {}
    }

    private static final class Member extends Channel {
        private final List<ClientCall.Listener<RangeResponse>> reads = new ArrayList<>();

        void answer(int read) {
            reads.get(read).onMessage(RangeResponse.getDefaultInstance());
            reads.get(read).onClose(Status.OK, new Metadata());
        }

        @Override
        public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
            return new ClientCall<>() {
                @Override
                @SuppressWarnings("unchecked") // Only reads are sent.
                public void start(Listener<R> listener, Metadata headers) {
                    reads.add((Listener<RangeResponse>) listener);
                }

                @Override
                public void request(int count) {}

                @Override
                public void cancel(String message, Throwable cause) {}

                @Override
                public void halfClose() {}

                @Override
                public void sendMessage(Q message) {}
            };
        }

        @Override
        public String authority() {
            return "member";
        }
    }
}
