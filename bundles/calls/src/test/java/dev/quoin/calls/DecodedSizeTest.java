package dev.quoin.calls;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quoin.itests.support.Fuzz;
import dev.quoin.itests.support.Seeded;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class DecodedSizeTest {
    private static final RequestOp PUT = RequestOp.newBuilder()
            .setRequestPut(PutRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8("key"))
                    .setLease(7))
            .build();

    @Test
    void countsObjectsAndNotTheBytesOfValues() {
        RequestOp large = RequestOp.newBuilder()
                .setRequestPut(PUT.getRequestPut().toBuilder().setKey(ByteString.copyFrom(new byte[100_000])))
                .build();

        assertThat(size(txn(1, large))).isPositive().isEqualTo(size(txn(1, PUT)));
        assertThat(size(txn(1_000, PUT))).isEqualTo(1_000 * size(txn(1, PUT)));
    }

    @Test
    void emptyMessagesAndUnknownFieldsCostFarMoreThanTheirTwoBytes() {
        assertThat(size(txn(1_000, RequestOp.getDefaultInstance()))).isGreaterThan(50_000);
        assertThat(size(HexFormat.of().parseHex("7800".repeat(1_000)))).isGreaterThan(200_000);
    }

    @Test
    void countsWhatPrecedesTheDamage() {
        byte[] ten = txn(10, PUT);

        assertThat(size(Arrays.copyOf(ten, ten.length - 1))).isGreaterThanOrEqualTo(size(txn(9, PUT)));
    }

    @Test
    void survivesNestingThatWouldOverflowTheStack() {
        int depth = 50_000;
        byte[] nested = new byte[depth * 4];
        for (int level = 0; level < depth; level++) {
            int rest = (depth - level - 1) * 4;
            // TxnRequest.success and RequestOp.request_txn in turn, each with a length of three bytes.
            ByteBuffer.wrap(nested, level * 4, 4)
                    .put((byte) (level % 2 == 0 ? 0x12 : 0x22))
                    .put((byte) (rest | 0x80))
                    .put((byte) ((rest >> 7) | 0x80))
                    .put((byte) (rest >> 14));
        }

        assertThat(size(nested)).isGreaterThan(500 * size(txn(1, RequestOp.getDefaultInstance())));
    }

    @Seeded
    void anyBytesHaveASizeThatIsLinearInTheirLength(long seed) {
        Random random = new Random(seed);
        for (int round = 0; round < 500; round++) {
            byte[] input = Fuzz.mutate(random, txn(5, PUT));
            assertThat(size(input)).isBetween(0L, 320L * input.length);
        }
    }

    private static byte[] txn(int count, RequestOp operation) {
        return TxnRequest.newBuilder()
                .addAllSuccess(Collections.nCopies(count, operation))
                .build()
                .toByteArray();
    }

    private static long size(byte[] txn) {
        return DecodedSize.of(txn, TxnRequest.getDescriptor());
    }
}
