package dev.quoin.v3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import dev.quoin.api.server.Caller;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Pieces;
import dev.quoin.api.server.Reply;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.v3.call.MemberSlot;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** etcd's Go client repeats every call that ends as {@code CANCELLED}, so only a read may end like that. */
class CutResponsesTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("k");

    private final ScriptedMember member = new ScriptedMember();
    private Loopback loopback;
    private ManagedChannel asGo;

    @BeforeEach
    void open() throws IOException {
        MemberSlot slot = new MemberSlot();
        slot.set(member);
        loopback = new Loopback(new KvService(slot, 128));
        asGo = NettyChannelBuilder.forTarget(loopback.channel().authority())
                .userAgent("grpc-go/1.82.1")
                .usePlaintext()
                .build();
    }

    @AfterEach
    void close() throws InterruptedException {
        asGo.shutdownNow();
        loopback.close();
    }

    @Test
    void aRangeThatAStopCutsIsResetOnlyForGo() {
        cutAfterOnePiece("range", CutResponsesTest::stop);
        assertThat(range(asGo)).isEqualTo(Status.Code.CANCELLED);
        assertThat(range(loopback.channel())).isEqualTo(Status.Code.UNAVAILABLE);
    }

    @Test
    void aWriteThatAStopCutsIsNotReset() {
        cutAfterOnePiece("put", CutResponsesTest::stop);
        assertThat(put()).isEqualTo(Status.Code.UNAVAILABLE);
    }

    @Test
    void aWriteWhoseResponseThrowsIsNotReset() {
        cutAfterOnePiece("put", piece -> {
            throw new IllegalStateException("injected");
        });
        assertThat(put()).isEqualTo(Status.Code.INTERNAL);
    }

    /** The pieces bypass gRPC's framing, so an upgrade of gRPC could damage them or fail the call at its end. */
    @Test
    void aResponseThatIsNotCutArrivesWhole() {
        RangeResponse.Builder response = RangeResponse.newBuilder();
        response.addKvsBuilder().setValue(ByteString.copyFromUtf8("value".repeat(100_000)));
        ByteString bytes = response.build().toByteString();
        Iterator<ByteString> pieces =
                List.of(bytes.substring(0, 100), bytes.substring(100)).iterator();
        member.on(
                "range",
                (Caller caller, Object request, Reply<Object> reply) ->
                        reply.doneInPieces(bytes.size(), new Pieces<>() {
                            @Override
                            public void next(Reply<ByteString> piece) {
                                piece.done(pieces.next());
                            }

                            @Override
                            public boolean finished() {
                                return !pieces.hasNext();
                            }

                            @Override
                            public void close() {}
                        }));

        RangeRequest request = RangeRequest.newBuilder().setKey(KEY).build();
        assertThat(KVGrpc.newBlockingStub(asGo).range(request)).isEqualTo(response.build());
    }

    private static void stop(Reply<ByteString> piece) {
        piece.failed(new MemberException(EtcdError.STOPPED));
    }

    private static Status.Code range(ManagedChannel channel) {
        RangeRequest request = RangeRequest.newBuilder().setKey(KEY).build();
        return Status.fromThrowable(
                        catchThrowable(() -> KVGrpc.newBlockingStub(channel).range(request)))
                .getCode();
    }

    private Status.Code put() {
        PutRequest request = PutRequest.newBuilder().setKey(KEY).build();
        return Status.fromThrowable(
                        catchThrowable(() -> KVGrpc.newBlockingStub(asGo).put(request)))
                .getCode();
    }

    private void cutAfterOnePiece(String method, Consumer<Reply<ByteString>> cut) {
        member.on(
                method,
                (Caller caller, Object request, Reply<Object> reply) -> reply.doneInPieces(100, new Pieces<>() {
                    private boolean begun;

                    @Override
                    public void next(Reply<ByteString> piece) {
                        if (begun) {
                            cut.accept(piece);
                        } else {
                            begun = true;
                            piece.done(KEY);
                        }
                    }

                    @Override
                    public boolean finished() {
                        return false;
                    }

                    @Override
                    public void close() {}
                }));
    }
}
