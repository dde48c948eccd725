package dev.quoin.server.service.lease;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The format of {@code POST /quoin/leases}, with which a follower forwards many lease renewals to a Quoin leader. The request lists
 * lease ids, and the response lists the result for each of them in the same order. Both are big-endian 64-bit integers. A result
 * is the time to live in seconds, 0 if the lease does not exist, or {@link #UNCONFIRMED}.
 */
public final class RenewalBatches {

    public static final String PATH = "/quoin/leases";
    public static final String CONTENT_TYPE = "application/octet-stream";

    /** The result of a renewal that the follower must send again, because no quorum has confirmed it. */
    public static final long UNCONFIRMED = -1;

    /** The maximum number of leases in one request. */
    static final int LEASES_MAX = 2_048;

    private RenewalBatches() {}

    public static byte[] encode(long[] numbers) {
        ByteBuffer body = ByteBuffer.allocate(numbers.length * Long.BYTES);
        body.asLongBuffer().put(numbers);
        return body.array();
    }

    /** Returns the numbers in a body, or null if the body is empty, too long, or ends within a number. */
    public static long @Nullable [] decode(byte[] body) {
        if (body.length == 0 || body.length % Long.BYTES != 0 || body.length > LEASES_MAX * Long.BYTES) {
            return null;
        }
        long[] numbers = new long[body.length / Long.BYTES];
        ByteBuffer.wrap(body).asLongBuffer().get(numbers);
        return numbers;
    }
}
