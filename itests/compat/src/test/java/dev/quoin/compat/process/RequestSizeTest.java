package dev.quoin.compat.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quoin.compat.Embedded;
import dev.quoin.itests.support.Client;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Server.Kind;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.etcdserverpb.TxnResponse;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A {@code --max-request-bytes} above what an engine takes. */
@Tag("long")
class RequestSizeTest {

    private static final ByteString KEY = ByteString.copyFromUtf8("k");
    private static final int ATTEMPTS = 5;

    @TempDir
    Path directory;

    @Test
    void keepsValuesAboveTheEnginesLimitOverAKill() throws IOException {
        Path data = directory.resolve("data");
        String limit = "--max-request-bytes=33554432";
        int longest = 7_500_000;
        try (Server server = Server.start(Kind.QUOIN, data, limit);
                Client client = new Client(server)) {
            inTime(() -> client.keyValues().put(put(longest)));
            TxnRequest two = TxnRequest.newBuilder()
                    .addSuccess(op("a", longest))
                    .addSuccess(op("b", longest))
                    .build();
            TxnResponse written = inTime(() -> client.keyValues().txn(two));
            assertThat(written.getSucceeded()).isTrue();
            server.kill();
        }
        try (Server server = Embedded.start(Kind.QUOIN, data, limit);
                Client client = new Client(server)) {
            for (String key : new String[] {"k", "a", "b"}) {
                RangeRequest range = RangeRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .build();
                assertThat(client.keyValues().range(range).getKvs(0).getValue().size())
                        .isEqualTo(longest);
            }
        }
    }

    /** Again where so much takes longer than a server gives a request; what is written is the same each time. */
    private static <T> T inTime(Supplier<T> request) {
        for (int attempt = 1; attempt < ATTEMPTS; attempt++) {
            try {
                return request.get();
            } catch (StatusRuntimeException e) {
                assertThat(e).hasMessageContaining("request timed out");
            }
        }
        return request.get();
    }

    private static PutRequest put(int bytes) {
        return PutRequest.newBuilder()
                .setKey(KEY)
                .setValue(ByteString.copyFrom(new byte[bytes]))
                .build();
    }

    private static RequestOp op(String key, int bytes) {
        return RequestOp.newBuilder()
                .setRequestPut(put(bytes).toBuilder().setKey(ByteString.copyFromUtf8(key)))
                .build();
    }
}
