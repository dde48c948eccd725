package com.example.engine;

import com.example.codec.Hex;
import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.Durability;
import dev.quoin.api.backend.WriteBatch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** One text file, rewritten for each batch: enough for a few keys, and for the death of the process. */
final class TextBackend implements Backend {
    private final Path file;
    private volatile NavigableMap<String, String> pairs = new TreeMap<>();

    TextBackend(Path directory) throws BackendException {
        file = directory.resolve("pairs");
        try {
            Files.createDirectories(directory);
            if (Files.exists(file)) {
                for (String line : Files.readAllLines(file)) {
                    String[] pair = line.split("=", 2);
                    pairs.put(pair[0], pair[1]);
                }
            }
        } catch (IOException e) {
            throw new BackendException("cannot read " + file, e);
        }
    }

    private static String name(Bucket bucket, byte[] key) {
        return bucket + ":" + Hex.text(key);
    }

    @Override
    public void apply(WriteBatch batch, Durability durability) throws BackendException {
        NavigableMap<String, String> next = new TreeMap<>(pairs);
        batch.replay(new WriteBatch.Visitor() {
            @Override
            public void put(Bucket bucket, byte[] key, byte[] value) {
                next.put(name(bucket, key), Hex.text(value));
            }

            @Override
            public void append(Bucket bucket, byte[] key, byte[] value) {
                put(bucket, key, value);
            }

            @Override
            public void delete(Bucket bucket, byte[] key) {
                next.remove(name(bucket, key));
            }
        });
        try {
            Path written = Files.write(
                    file.resolveSibling("pairs.new"),
                    next.entrySet().stream().map(Object::toString).toList());
            Files.move(written, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new BackendException("cannot write " + file, e);
        }
        pairs = next;
    }

    @Override
    public BackendSnapshot snapshot() {
        return new Snapshot(pairs);
    }

    @Override
    public long sizeOnDisk() {
        return file.toFile().length();
    }

    @Override
    public long sizeInUse() {
        return sizeOnDisk();
    }

    @Override
    public void sync() {}

    @Override
    public void reclaim() {}

    @Override
    public void close() {}

    private record Snapshot(NavigableMap<String, String> pairs) implements BackendSnapshot {
        @Override
        public byte @Nullable [] get(Bucket bucket, byte[] key) {
            String value = pairs.get(name(bucket, key));
            return value == null ? null : Hex.bytes(value);
        }

        @Override
        public long count(Bucket bucket) {
            return pairs.subMap(bucket + ":", bucket + ";").size();
        }

        @Override
        public Cursor scan(Bucket bucket, byte[] from, byte @Nullable [] to) {
            Iterator<Map.Entry<String, String>> rest = pairs.subMap(
                            name(bucket, from), to == null ? bucket + ";" : name(bucket, to))
                    .entrySet()
                    .iterator();
            return new Cursor() {
                private Map.Entry<String, String> pair = Map.entry("", "");

                @Override
                public boolean next() {
                    boolean more = rest.hasNext();
                    pair = more ? rest.next() : pair;
                    return more;
                }

                @Override
                public byte[] key() {
                    return Hex.bytes(pair.getKey().substring(bucket.toString().length() + 1));
                }

                @Override
                public byte[] value() {
                    return Hex.bytes(pair.getValue());
                }

                @Override
                public void close() {}
            };
        }

        @Override
        public void close() {}
    }
}
