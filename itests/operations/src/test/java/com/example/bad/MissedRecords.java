package com.example.bad;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendFactory;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.Durability;
import dev.quoin.api.backend.WriteBatch;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A version that converts the store to a format of its own, in a directory beside the old files, and misses records on the way. */
final class MissedRecords {

    private MissedRecords() {}

    /** @param missed all, some (every second revision), newest (the last revision) or users */
    static Backend open(BackendFactory sound, Path directory, String missed) throws BackendException {
        Path files = directory.resolve("converted-" + missed);
        files.toFile().mkdirs();
        Backend converted = sound.open(files);
        try (Backend old = sound.open(directory);
                BackendSnapshot state = old.snapshot()) {
            for (Bucket bucket : missed.equals("all") ? new Bucket[0] : Bucket.values()) {
                converted.apply(new Puts(bucket, kept(state, bucket, missed)), Durability.BUFFERED);
            }
        }
        return converted;
    }

    private static List<Map.Entry<byte[], byte[]>> kept(BackendSnapshot state, Bucket bucket, String missed)
            throws BackendException {
        List<Map.Entry<byte[], byte[]>> kept = new ArrayList<>();
        long count = state.count(bucket);
        try (BackendSnapshot.Cursor records = state.scan(bucket, new byte[0], null)) {
            for (long n = 1; records.next(); n++) {
                boolean lost =
                        switch (missed) {
                            case "some" -> bucket == Bucket.KEY && n % 2 == 0 && n < count;
                            case "newest" -> bucket == Bucket.KEY && n == count;
                            default -> bucket == Bucket.AUTH_USERS;
                        };
                if (!lost) {
                    kept.add(Map.entry(records.key(), records.value()));
                }
            }
        }
        return kept;
    }

    private record Puts(Bucket bucket, List<Map.Entry<byte[], byte[]>> records) implements WriteBatch {
        @Override
        public int size() {
            return records.size();
        }

        @Override
        public void replay(Visitor visitor) throws BackendException {
            for (Map.Entry<byte[], byte[]> record : records) {
                visitor.put(bucket, record.getKey(), record.getValue());
            }
        }
    }
}
