package dev.quoin.proxy.grpc.watch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quoin.api.memory.Charge;
import dev.quoin.rpc.etcdserverpb.ResponseHeader;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import dev.quoin.rpc.mvccpb.Event;
import dev.quoin.rpc.mvccpb.KeyValue;
import org.junit.jupiter.api.Test;

final class HeldEventsTest {
    private final Charge memory = Charge.uncounted();
    private final HeldEvents held = new HeldEvents(memory);

    @Test
    void mergesResponsesUnderTheLastHeaderAndChargesThemMeanwhile() {
        assertThat(held.tryAdd(response(5, 100))).isTrue();
        assertThat(held.tryAdd(response(6, 100))).isTrue();
        assertThat(held.responses()).isEqualTo(2);
        assertThat(memory.bytes()).isGreaterThan(200);

        assertThat(held.take())
                .isEqualTo(response(6, 100).toBuilder()
                        .addEvents(0, response(5, 100).getEvents(0))
                        .build());
        assertThat(memory.bytes()).isZero();
        assertThat(held.responses()).isZero();
        assertThat(held.take()).isNull();
    }

    @Test
    void refusesAResponseThatWouldMakeTheMergedOneLarge() {
        assertThat(held.tryAdd(response(5, 200_000))).isTrue();
        assertThat(held.tryAdd(response(6, 200_000))).isFalse();
        assertThat(held.take()).isEqualTo(response(5, 200_000));
    }

    @Test
    void holdsNothingThatItCannotCharge() {
        memory.close();
        assertThat(held.tryAdd(response(5, 100))).isFalse();
        assertThat(held.take()).isNull();
    }

    private static WatchResponse response(long revision, int bytes) {
        return WatchResponse.newBuilder()
                .setHeader(ResponseHeader.newBuilder().setRevision(revision))
                .addEvents(Event.newBuilder()
                        .setKv(KeyValue.newBuilder()
                                .setModRevision(revision)
                                .setValue(ByteString.copyFrom(new byte[bytes]))))
                .build();
    }
}
