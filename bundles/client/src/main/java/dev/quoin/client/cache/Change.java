package dev.quoin.client.cache;

import com.google.protobuf.ByteString;
import dev.quoin.rpc.mvccpb.KeyValue;
import org.jspecify.annotations.Nullable;

/**
 * A change of one key. A null entry is an absent key.
 *
 * @param merged whether it is the difference between two states, and so may stand for several writes
 */
public record Change(
        ByteString key,
        @Nullable KeyValue previous,
        @Nullable KeyValue current,
        long revision,
        boolean merged) {
    static long sizeOf(@Nullable KeyValue entry) {
        return entry == null ? 0 : entry.getSerializedSize();
    }
}
