package dev.quoin.auth;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.StateStore;
import dev.quoin.itests.support.fake.FakeTxn;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Buckets in memory. A write is visible at once. */
final class MapBuckets implements FakeTxn, BackendSnapshot {
    private final Map<Bucket, NavigableMap<byte[], byte[]>> buckets = new HashMap<>();

    /** A store that can only be pinned. */
    StateStore store() {
        return (StateStore) Proxy.newProxyInstance(
                StateStore.class.getClassLoader(), new Class<?>[] {StateStore.class}, (proxy, method, arguments) -> {
                    assertThat(method.getName()).isEqualTo("pin");
                    return this;
                });
    }

    @Override
    public void put(Bucket bucket, byte[] key, byte[] value) {
        pairs(bucket).put(key, value);
    }

    @Override
    public void append(Bucket bucket, byte[] key, byte[] value) {
        put(bucket, key, value);
    }

    @Override
    public void delete(Bucket bucket, byte[] key) {
        pairs(bucket).remove(key);
    }

    @Override
    public byte[] get(Bucket bucket, byte[] key) {
        return pairs(bucket).get(key);
    }

    @Override
    public long count(Bucket bucket) {
        return pairs(bucket).size();
    }

    @Override
    public Cursor scan(Bucket bucket, byte[] from, byte[] to) {
        var range = to == null ? pairs(bucket).tailMap(from) : pairs(bucket).subMap(from, to);
        var rest = range.entrySet().iterator();
        return new Cursor() {
            private Map.Entry<byte[], byte[]> pair;

            @Override
            public boolean next() {
                pair = rest.hasNext() ? rest.next() : null;
                return pair != null;
            }

            @Override
            public byte[] key() {
                return pair.getKey();
            }

            @Override
            public byte[] value() {
                return pair.getValue();
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public void end() {}

    @Override
    public void close() {}

    private NavigableMap<byte[], byte[]> pairs(Bucket bucket) {
        return buckets.computeIfAbsent(bucket, unused -> new TreeMap<>(Arrays::compareUnsigned));
    }
}
