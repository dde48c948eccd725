package dev.quoin.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;

/** Builds keys and key ranges. */
public final class Keys {
    /** The range end that means "no upper bound". Used as both key and range end, it selects all keys. */
    public static final ByteString UNBOUNDED = ByteString.copyFrom(new byte[] {0});

    private static final int QUOTED_BYTES_MAX = 256;

    private Keys() {}

    /** Returns the UTF-8 bytes of a key or value. */
    public static ByteString of(String text) {
        return ByteString.copyFromUtf8(text);
    }

    /**
     * Formats a key for a log or an error message. The key is quoted, cut after 256 bytes, and escaped except for
     * printable ASCII.
     */
    public static String quoted(ByteString key) {
        int shown = Math.min(key.size(), QUOTED_BYTES_MAX);
        return '"' + TextFormat.escapeBytes(key.substring(0, shown)) + (shown < key.size() ? "\"..." : "\"");
    }

    /** Returns the range end that selects all keys with this prefix. */
    public static ByteString prefixEnd(ByteString prefix) {
        byte[] end = prefix.toByteArray();
        for (int i = end.length - 1; i >= 0; i--) {
            if (end[i] != (byte) 0xff) {
                end[i]++;
                return ByteString.copyFrom(end, 0, i + 1);
            }
        }
        return UNBOUNDED;
    }

    /** Returns a request for all keys with this prefix. */
    public static RangeRequest.Builder rangeOfPrefix(ByteString prefix) {
        return RangeRequest.newBuilder()
                .setKey(prefix.isEmpty() ? UNBOUNDED : prefix)
                .setRangeEnd(prefixEnd(prefix));
    }

    /** Returns the builder of a request to watch all keys with this prefix. */
    public static WatchCreateRequest.Builder watchOfPrefix(ByteString prefix) {
        return WatchCreateRequest.newBuilder()
                .setKey(prefix.isEmpty() ? UNBOUNDED : prefix)
                .setRangeEnd(prefixEnd(prefix));
    }
}
