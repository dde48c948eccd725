package dev.quoin.server.read;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Pieces;
import dev.quoin.api.server.Reply;
import dev.quoin.env.fixture.ManualClock;
import dev.quoin.rpc.etcdserverpb.DeleteRangeResponse;
import dev.quoin.server.fixture.KeyValueState;
import dev.quoin.server.fixture.RecordedReply;
import org.junit.jupiter.api.Test;

class AppliedReplyTest {

    @Test
    void aPieceThatTheReadersRefuseIsNoRefusalOfTheWrite() throws Exception {
        RecordedReply<ByteString> piece = new RecordedReply<>();
        Reply<DeleteRangeResponse> client = new Reply<>() {
            @Override
            public void done(DeleteRangeResponse response) {
                throw new AssertionError("not in pieces");
            }

            @Override
            public void failed(MemberException failure) {
                throw new AssertionError(failure);
            }

            @Override
            public void doneInPieces(int bytes, Pieces<ByteString> pieces) {
                pieces.next(piece);
                pieces.close();
            }
        };
        try (KeyValueState state = new KeyValueState(new ManualClock())) {
            Listing deleted = Listing.of(
                    state.keyValues.openRange(ByteString.copyFromUtf8("k"), null, 0),
                    DeleteRangeResponse.getDefaultInstance());
            Readers full = (reply, work) -> reply.failed(new MemberException(EtcdError.TOO_MANY_REQUESTS));
            new AppliedReply<>(client).doneInPieces(0, new EncodedPieces(deleted, full, 0));
        }
        assertThat(piece.code()).isEqualTo(EtcdError.Code.UNKNOWN);
        assertThat(piece.failure()).startsWith("etcdserver: the write was applied");
    }
}
