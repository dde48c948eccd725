package dev.quoin.calls.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.memory.Charge;
import dev.quoin.api.memory.MemoryBudget;
import dev.quoin.api.server.EtcdError;
import dev.quoin.calls.member.Statuses;
import dev.quoin.rpc.etcdserverpb.LeaseKeepAliveRequest;
import dev.quoin.rpc.etcdserverpb.LeaseKeepAliveResponse;
import dev.quoin.rpc.grpc.etcdserverpb.LeaseGrpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class KeepAliveStreamTest {
    private static final int RENEWAL_BYTES = 512;

    private final TreeMap<Long, KeepAliveStream.Renewal> running = new TreeMap<>();
    private final List<Long> answered = new ArrayList<>();
    private MemoryBudget budget = new MemoryBudget(1 << 30);
    private Charge memory;
    private KeepAliveStream stream;
    private Status closed;
    private boolean clientReads = true;
    private int memberQueueMax = Integer.MAX_VALUE;

    @Test
    void startsAllRenewalsAtOnceAndAnswersInTheirOrder() {
        send(100);
        assertThat(running).hasSize(100);
        List<Long> order = new ArrayList<>(running.keySet());
        Collections.shuffle(order, new Random(1));
        assertThat(closed).isNull();
        order.forEach(this::complete);
        assertAnswered(100);
    }

    @Test
    void endsWithAFailureOnlyAfterTheResponsesBeforeIt() {
        send(3);
        complete(2);
        running.remove(1L).fail(Status.PERMISSION_DENIED);
        assertThat(closed).isNull();
        complete(0);
        assertThat(answered).containsExactly(0L);
        assertThat(closed).isEqualTo(Status.PERMISSION_DENIED);
    }

    @Test
    void readsNoFurtherThanItsLimitNorWhileTheClientDoesNotRead() {
        send(50_000);
        assertThat(running).hasSize(KeepAliveStream.UNANSWERED_MAX);
        clientReads = false;
        completeAll();
        assertThat(answered).hasSize(KeepAliveStream.UNANSWERED_MAX);
        clientReads = true;
        stream.onReady();
        completeAll();
        assertAnswered(50_000);
    }

    @Test
    void readsAheadOnlyAsFarAsTheBudgetAllows() {
        budget = new MemoryBudget(1 << 20);
        send(10_000);
        assertThat(running).hasSizeBetween(100, (1 << 20) / RENEWAL_BYTES);
        completeAll();
        assertAnswered(10_000);
    }

    @Test
    void servesOneRenewalAtATimeWithoutAnyBudget() {
        budget = new MemoryBudget(100);
        send(10);
        assertThat(running).hasSize(1);
        completeAll();
        assertAnswered(10);
    }

    @Test
    void keepsTheRenewalsOfACancelledStreamChargedUntilTheyEnd() {
        send(100);
        stream.onCancel();
        memory.close();
        assertThat(budget.used()).isGreaterThanOrEqualTo(99L * RENEWAL_BYTES);
        completeAll();
        assertThat(budget.used()).isZero();
        assertThat(answered).isEmpty();
    }

    @Test
    void slowsDownWhenReadingAheadFillsAQueueOfTheMember() {
        memberQueueMax = 10;
        send(1_000);
        completeAll();
        assertAnswered(1_000);
    }

    @Test
    void passesOnTheRefusalOfALoneRenewal() {
        memberQueueMax = 0;
        send(5);
        assertThat(closed.getDescription()).isEqualTo("etcdserver: too many requests");
    }

    private void assertAnswered(int count) {
        assertThat(answered).isEqualTo(LongStream.range(0, count).boxed().toList());
        assertThat(closed).isEqualTo(Status.OK);
        assertThat(budget.used()).isZero();
    }

    private void complete(long id) {
        running.remove(id).succeed(LeaseKeepAliveResponse.newBuilder().setID(id).build());
    }

    private void completeAll() {
        while (!running.isEmpty()) {
            complete(running.firstKey());
        }
    }

    /** Opens a stream whose client has sent so many requests and then half-closed it. */
    private void send(int count) {
        memory = budget.account().open(Charge.Kind.LASTING, true);
        stream = new KeepAliveStream(new Call(count), Runnable::run, memory, RENEWAL_BYTES) {
            @Override
            protected void renew(long leaseId, Renewal renewal) {
                if (running.size() < memberQueueMax) {
                    running.put(leaseId, renewal);
                } else {
                    renewal.fail(Statuses.of(EtcdError.TOO_MANY_REQUESTS));
                }
            }
        };
        stream.start();
    }

    private final class Call extends ServerCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> {
        private final int count;
        private int next;

        Call(int count) {
            this.count = count;
        }

        @Override
        public void request(int messages) {
            if (next == count) {
                stream.onHalfClose();
            } else {
                stream.onMessage(
                        LeaseKeepAliveRequest.newBuilder().setID(next++).build());
            }
        }

        @Override
        public void sendHeaders(Metadata headers) {}

        @Override
        public void sendMessage(LeaseKeepAliveResponse response) {
            answered.add(response.getID());
        }

        @Override
        public boolean isReady() {
            return clientReads;
        }

        @Override
        public void close(Status status, Metadata trailers) {
            closed = status;
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public MethodDescriptor<LeaseKeepAliveRequest, LeaseKeepAliveResponse> getMethodDescriptor() {
            return LeaseGrpc.getLeaseKeepAliveMethod();
        }
    }
}
