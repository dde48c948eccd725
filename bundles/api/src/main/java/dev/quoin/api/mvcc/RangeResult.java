package dev.quoin.api.mvcc;

import dev.quoin.rpc.mvccpb.KeyValue;
import java.util.List;

/**
 * The result of reading a range of keys.
 *
 * @param revision the store's revision when the range was read (not the one asked for)
 * @param count the number of keys in the range, regardless of the limit
 * @param keyValues the key-values in key order, up to the requested limit
 */
public record RangeResult(long revision, long count, List<KeyValue> keyValues) {}
