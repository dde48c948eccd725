package dev.quoin.client;

import com.google.protobuf.ByteString;
import dev.quoin.client.keys.KeyRange;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;

/** Builds keys and key ranges. */
public final class Keys {
    /** The range end that means "no upper bound". Used as both key and range end, it selects all keys. */
    public static final ByteString UNBOUNDED = KeyRange.UNBOUNDED;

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
        return KeyRange.quoted(key);
    }

    /** Returns the range end that selects all keys with this prefix. */
    public static ByteString prefixEnd(ByteString prefix) {
        return KeyRange.prefixEnd(prefix);
    }

    /** Returns a request for all keys with this prefix. */
    public static RangeRequest.Builder rangeOfPrefix(ByteString prefix) {
        return KeyRange.ofPrefix(prefix).read();
    }

    /** Returns the builder of a request to watch all keys with this prefix. */
    public static WatchCreateRequest.Builder watchOfPrefix(ByteString prefix) {
        return KeyRange.ofPrefix(prefix).watch();
    }
}
