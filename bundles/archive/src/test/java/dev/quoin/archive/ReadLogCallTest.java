package dev.quoin.archive;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import dev.quoin.api.endpoint.CallContext;
import dev.quoin.api.env.Clock;
import dev.quoin.api.memory.Charge;
import dev.quoin.api.memory.MemoryBudget;
import dev.quoin.api.metrics.Meters;
import dev.quoin.api.server.Caller;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MaintenanceRequests;
import dev.quoin.api.server.Member;
import dev.quoin.api.server.MemberException;
import dev.quoin.rpc.archive.ReadLogRequest;
import dev.quoin.rpc.archive.ReadLogResponse;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleSupplier;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

final class ReadLogCallTest {
    private static final long NOW = 1_700_000_000_000L;
    private static final Caller ROOT = new Caller("token", "");
    private static final ReadLogResponse RESPONSE = ReadLogResponse.newBuilder()
            .setState(ReadLogResponse.State.COMPACTED)
            .build();

    private final MemoryBudget budget = new MemoryBudget(64 << 20);
    private final Map<String, DoubleSupplier> gauges = new HashMap<>();
    private final List<Object> asked = new ArrayList<>();
    private long now = NOW;
    private final ReaderLag lag = new ReaderLag(
            fake(Clock.class, arguments -> now),
            fake(Meters.class, arguments -> gauges.put((String) arguments[0], (DoubleSupplier) arguments[2])));
    private final MaintenanceRequests maintenance =
            fake(MaintenanceRequests.class, arguments -> asked.addAll(List.of(arguments[0], arguments[1])));
    private Member member = fake(Member.class, arguments -> maintenance);
    private RecordedCall<ReadLogRequest, ReadLogResponse> call;

    @Test
    void asksTheMemberAsTheCallerAndSendsItsAnswer() {
        read(5).done(RESPONSE);

        assertThat(asked).containsExactly(ROOT, request(5));
        assertThat(call.sent).containsExactly(RESPONSE);
        assertThat(call.status).isEqualTo(Status.OK);
        assertThat(budget.used()).isZero();
    }

    @Test
    void isUnavailableWithoutAMember() {
        member = null;
        read(0);

        assertThat(call.status.getCode()).isEqualTo(Status.Code.UNAVAILABLE);
    }

    @Test
    void refusesACallWithoutARequest() {
        start().onHalfClose();

        assertThat(call.status.getCode()).isEqualTo(Status.Code.INTERNAL);
        assertThat(asked).isEmpty();
    }

    @Test
    void refusesAResponseThatExceedsTheMemoryBudget() {
        UnknownFieldSet.Field large = UnknownFieldSet.Field.newBuilder()
                .addLengthDelimited(ByteString.copyFrom(new byte[1 << 20]))
                .build();
        ReadLogCall reading = read(NOW);
        for (int i = 0; i < 10; i++) {
            budget.account().open(Charge.Kind.RESPONSE).add(budget.limit() / 10);
        }

        reading.done(RESPONSE.toBuilder()
                .setUnknownFields(
                        UnknownFieldSet.newBuilder().addField(99, large).build())
                .build());

        assertThat(call.status.getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
        assertThat(call.sent).isEmpty();
        assertThat(gauge("readers")).isZero();
    }

    @Test
    void aRefusedCallerDoesNotMoveTheMetrics() {
        read(NOW - 1_000).failed(new MemberException(EtcdError.PERMISSION_DENIED));

        assertThat(call.status.getCode()).isEqualTo(Status.Code.PERMISSION_DENIED);
        assertThat(List.of(gauge("readers"), gauge("lag_seconds"), gauge("last_read_timestamp_seconds")))
                .containsOnly(0.0);
    }

    @Test
    void theLagGrowsAndTheReaderExpiresWhileNoneAsks() {
        read(NOW - 2_000).done(RESPONSE);
        assertThat(gauge("readers")).isOne();
        assertThat(gauge("lag_seconds")).isEqualTo(2);

        now += 15_000;
        assertThat(gauge("readers")).isZero();
        assertThat(gauge("lag_seconds")).isEqualTo(17);
        assertThat(gauge("last_read_timestamp_seconds")).isEqualTo(NOW / 1e3);

        read(0).done(RESPONSE);
        assertThat(gauge("lag_seconds"))
                .as("after a reader that states no time")
                .isEqualTo(17);
        read(now + 60_000).done(RESPONSE);
        assertThat(gauge("lag_seconds"))
                .as("after a reader whose clock is ahead")
                .isZero();
    }

    private double gauge(String name) {
        return gauges.get("quoin_archive_" + name).getAsDouble();
    }

    private static ReadLogRequest request(long storedUntil) {
        return ReadLogRequest.newBuilder().setStoredUntil(storedUntil).build();
    }

    private ReadLogCall read(long storedUntil) {
        ReadLogCall reading = start();
        reading.onMessage(request(storedUntil));
        reading.onHalfClose();
        return reading;
    }

    private ReadLogCall start() {
        call = new RecordedCall<>();
        List<ReadLogCall> started = new ArrayList<>();
        CallContext.start(
                budget.account().open(Charge.Kind.REQUEST),
                () -> started.add(new ReadLogCall(call, ROOT, () -> member, lag)));
        return started.get(0);
    }

    /** For an interface of which only one method is called. */
    private static <T> T fake(Class<T> type, Function<Object[], Object> answer) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> answer.apply(arguments)));
    }

    private static final class RecordedCall<Q, R> extends ServerCall<Q, R> {
        final List<R> sent = new ArrayList<>();
        Status status;

        @Override
        public void request(int messages) {}

        @Override
        public void sendHeaders(Metadata headers) {}

        @Override
        public void sendMessage(R message) {
            sent.add(message);
        }

        @Override
        public void close(Status status, Metadata trailers) {
            this.status = status;
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public MethodDescriptor<Q, R> getMethodDescriptor() {
            throw new UnsupportedOperationException();
        }
    }
}
