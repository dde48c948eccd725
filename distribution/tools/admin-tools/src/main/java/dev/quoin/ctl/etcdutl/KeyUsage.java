package dev.quoin.ctl.etcdutl;

import com.google.protobuf.ByteString;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.ctl.CommandException;
import dev.quoin.rpc.mvccpb.KeyValue;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/** What the keys of a database take, by prefix. */
public final class KeyUsage {
    /**
     * The totals of one prefix.
     *
     * @param keys live keys
     * @param bytes of the live keys and their values
     * @param revisions stored since the last compaction, deletions included
     * @param historyBytes of the keys and values of all those revisions
     */
    public record Row(String prefix, long keys, long bytes, long revisions, long historyBytes) {
        public Row plus(Row other) {
            return new Row(
                    prefix,
                    keys + other.keys,
                    bytes + other.bytes,
                    revisions + other.revisions,
                    historyBytes + other.historyBytes);
        }
    }

    private KeyUsage() {}

    /**
     * Reads a snapshot or a stopped member's data directory; the largest history comes first.
     *
     * @param depth how many path segments after {@code prefix} make a row
     */
    public static List<Row> of(Path source, ReportOptions options, String prefix, int depth, Consumer<String> warnings)
            throws IOException, CommandException {
        try (StoredState state = options.open(source, warnings)) {
            return of(Objects.requireNonNull(state.database()), prefix, depth);
        }
    }

    /** The same for a database, which stays the caller's to close. */
    public static List<Row> of(BackendSnapshot database, String prefix, int depth) throws IOException {
        ByteString wanted = ByteString.copyFromUtf8(prefix);
        Map<ByteString, Integer> liveBytes = new HashMap<>();
        Map<String, Row> rows = new HashMap<>();
        try (BackendSnapshot.Cursor cursor = database.scan(Bucket.KEY, new byte[0], null)) {
            while (cursor.next()) {
                KeyValue pair = KeyValue.parseFrom(cursor.value());
                ByteString key = pair.getKey();
                // The record that --bump-revision writes has no key.
                if (key.isEmpty() || !key.startsWith(wanted)) {
                    continue;
                }
                int size = key.size() + pair.getValue().size();
                boolean live = !Schema.tombstone(cursor.key());
                Integer before = live ? liveBytes.put(key, size) : liveBytes.remove(key);
                long keys = (live ? 1L : 0) - (before == null ? 0 : 1);
                long bytes = (live ? size : 0L) - (before == null ? 0 : before);
                String group = group(key, wanted.size(), depth);
                rows.merge(group, new Row(group, keys, bytes, 1, size), Row::plus);
            }
        }
        return rows.values().stream()
                .sorted(Comparator.comparingLong(Row::historyBytes).reversed().thenComparing(Row::prefix))
                .toList();
    }

    /** The key up to the slash that ends its {@code depth}th segment; all of it if it has no more segments. */
    private static String group(ByteString key, int from, int depth) {
        int segments = 0;
        for (int i = from + 1; i < key.size(); i++) {
            if (key.byteAt(i) == '/' && ++segments == depth) {
                return key.substring(0, i + 1).toStringUtf8();
            }
        }
        return key.toStringUtf8();
    }
}
