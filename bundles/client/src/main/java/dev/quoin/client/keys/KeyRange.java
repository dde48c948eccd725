package dev.quoin.client.keys;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;

/** The keys from {@code start} up to {@code end}, in the form of etcd's requests. */
public record KeyRange(ByteString start, ByteString end) {
    public static final ByteString UNBOUNDED = ByteString.copyFrom(new byte[] {0});

    private static final int QUOTED_BYTES_MAX = 256;

    public static KeyRange ofKey(ByteString key) {
        return new KeyRange(key, ByteString.EMPTY);
    }

    public static KeyRange ofPrefix(ByteString prefix) {
        return new KeyRange(prefix.isEmpty() ? UNBOUNDED : prefix, prefixEnd(prefix));
    }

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

    /** Returns the smallest key that is larger than the given one. */
    public static ByteString after(ByteString key) {
        return key.concat(UNBOUNDED);
    }

    public static String quoted(ByteString key) {
        int shown = Math.min(key.size(), QUOTED_BYTES_MAX);
        return '"' + TextFormat.escapeBytes(key.substring(0, shown)) + (shown < key.size() ? "\"..." : "\"");
    }

    /** Returns a cheap read that tells the store's revision. It is a range, which a leasing proxy does not answer itself. */
    public static RangeRequest revisionProbe(ByteString readableKey) {
        ByteString key = readableKey.isEmpty() ? UNBOUNDED : readableKey;
        return new KeyRange(key, after(key)).read().setCountOnly(true).build();
    }

    public RangeRequest.Builder read() {
        return RangeRequest.newBuilder().setKey(start).setRangeEnd(end);
    }

    public WatchCreateRequest.Builder watch() {
        return WatchCreateRequest.newBuilder().setKey(start).setRangeEnd(end);
    }
}
