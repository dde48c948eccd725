package com.example.journal;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;

final class JournalSnapshot implements BackendSnapshot {

    private final Map<Bucket, NavigableMap<byte[], byte[]>> maps;
    private final JournalBackend backend;

    JournalSnapshot(Map<Bucket, NavigableMap<byte[], byte[]>> maps, JournalBackend backend) {
        this.maps = maps;
        this.backend = backend;
    }

    @Override
    public byte[] get(Bucket bucket, byte[] key) throws BackendException {
        backend.checkOpen();
        byte[] value = maps.get(bucket).get(key);
        return value == null ? null : value.clone();
    }

    @Override
    public Cursor scan(Bucket bucket, byte[] from, byte[] to) throws BackendException {
        backend.checkOpen();
        NavigableMap<byte[], byte[]> range = maps.get(bucket).tailMap(from, true);
        if (to != null) {
            byte[] end = Arrays.compareUnsigned(from, to) > 0 ? from : to;
            range = range.headMap(end, false);
        }
        Iterator<Map.Entry<byte[], byte[]>> pairs = range.entrySet().iterator();
        return new Cursor() {
            private Map.Entry<byte[], byte[]> pair;

            @Override
            public boolean next() {
                pair = pairs.hasNext() ? pairs.next() : null;
                return pair != null;
            }

            @Override
            public byte[] key() {
                return pair.getKey().clone();
            }

            @Override
            public byte[] value() {
                return pair.getValue().clone();
            }

            @Override
            public void close() {
                // Holds nothing but memory.
            }
        };
    }

    @Override
    public long count(Bucket bucket) throws BackendException {
        backend.checkOpen();
        return maps.get(bucket).size();
    }

    @Override
    public void close() {
        // Nothing to give back.
    }
}
