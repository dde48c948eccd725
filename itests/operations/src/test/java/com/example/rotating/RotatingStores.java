package com.example.rotating;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendFactory;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.Durability;
import dev.quoin.api.backend.WriteBatch;
import dev.quoin.api.forwarding.ForwardingBackend;
import dev.quoin.api.forwarding.ForwardingBackendSnapshot;
import dev.quoin.api.forwarding.ForwardingCursor;
import dev.quoin.api.storage.Stores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.IntStream;

/** Rotates the values of every engine. The engine gets a subdirectory, whose name has the key. */
public final class RotatingStores implements Stores {

    private final RotatingKeys keys;
    private final Stores next;

    public RotatingStores(Map<String, Object> properties, Stores next) {
        this.keys = new RotatingKeys(properties);
        this.next = next;
    }

    @Override
    public Backend open(BackendFactory engine, Path directory) throws BackendException {
        int key;
        try {
            if (engine.durable() && keys.current() != 0 && directory.toFile().list().length == 0) {
                Files.createDirectory(directory.resolve("key" + keys.current()));
            }
            key = keys.require(keyOf(directory), directory);
        } catch (IOException e) {
            throw new BackendException(e.getMessage(), e);
        }
        return new Store(next.open(engine, key == 0 ? directory : directory.resolve("key" + key)), key);
    }

    static int keyOf(Path store) {
        return IntStream.range(1, Byte.SIZE)
                .filter(key -> Files.exists(store.resolve("key" + key)))
                .findFirst()
                .orElse(0);
    }

    private static final class Store extends ForwardingBackend {
        private final Backend store;
        private final int key;

        Store(Backend store, int key) {
            this.store = store;
            this.key = key;
        }

        @Override
        protected Backend delegate() {
            return store;
        }

        @Override
        public void apply(WriteBatch batch, Durability durability) throws BackendException {
            store.apply(new Batch(batch, key), durability);
        }

        @Override
        public BackendSnapshot snapshot() throws BackendException {
            return new Snapshot(store.snapshot(), Byte.SIZE - key);
        }
    }

    private record Batch(WriteBatch batch, int bits) implements WriteBatch {
        @Override
        public int size() {
            return batch.size();
        }

        @Override
        public void replay(Visitor visitor) throws BackendException {
            batch.replay(new Visitor() {
                @Override
                public void put(Bucket bucket, byte[] key, byte[] value) throws BackendException {
                    visitor.put(bucket, key, RotatingKeys.rotate(value, bits));
                }

                @Override
                public void append(Bucket bucket, byte[] key, byte[] value) throws BackendException {
                    visitor.append(bucket, key, RotatingKeys.rotate(value, bits));
                }

                @Override
                public void delete(Bucket bucket, byte[] key) throws BackendException {
                    visitor.delete(bucket, key);
                }
            });
        }
    }

    private static final class Snapshot extends ForwardingBackendSnapshot {
        private final BackendSnapshot state;
        private final int bits;

        Snapshot(BackendSnapshot state, int bits) {
            this.state = state;
            this.bits = bits;
        }

        @Override
        protected BackendSnapshot delegate() {
            return state;
        }

        @Override
        public byte[] get(Bucket bucket, byte[] key) throws BackendException {
            byte[] value = state.get(bucket, key);
            return value == null ? null : RotatingKeys.rotate(value, bits);
        }

        @Override
        public Cursor scan(Bucket bucket, byte[] from, byte[] to) throws BackendException {
            Cursor cursor = state.scan(bucket, from, to);
            return new ForwardingCursor() {
                @Override
                protected Cursor delegate() {
                    return cursor;
                }

                @Override
                public byte[] value() {
                    return RotatingKeys.rotate(cursor.value(), bits);
                }
            };
        }
    }
}
