package dev.quoin.ctl.etcdutl;

import com.google.protobuf.ByteString;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.ctl.CommandException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.zip.CRC32C;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "hashkv", description = "Prints the hash of the key history, as 'etcdctl endpoint hashkv' does.")
final class HashKvCommand extends OfflineCommand {
    @Parameters(paramLabel = "FILE", description = "A snapshot, a database file, or a stopped member's data directory.")
    private Path file = Path.of("");

    @Option(names = "--rev", paramLabel = "N", description = "The last revision to hash (default: the latest).")
    private long requested;

    @Mixin
    private ReportOptions options = new ReportOptions();

    @Override
    void run() throws IOException, CommandException {
        Report report = report();
        try (StoredState state = options.open(file, err()::println)) {
            BackendSnapshot database = Objects.requireNonNull(state.database());
            progress().delay();
            progress().step("Reading the database", 0);
            long compacted = Schema.compacted(database);
            long latest = Math.max(1, Schema.latestRevision(database));
            if (requested > 0 && requested < compacted) {
                throw new CommandException("mvcc: required revision has been compacted");
            }
            if (requested > latest) {
                throw new CommandException("mvcc: required revision is a future revision");
            }
            long revision = requested == 0 ? latest : requested;
            report.add("hash", "hash", "Hash", hash(database, revision, compacted))
                    .add("hash revision", "hashRevision", "Hash revision", revision)
                    .add("compact revision", "compactRevision", "Compact revision", compacted == 0 ? -1 : compacted);
        }
        out().println(report);
    }

    /**
     * Of the records at or below the compacted revision, etcd hashes those that are current at the hashed revision; if no
     * key is live there, those that the compaction keeps.
     */
    private long hash(BackendSnapshot database, long revision, long compacted) throws IOException {
        Set<ByteString> kept = compacted == 0 ? Set.of() : currentRecords(database, revision);
        if (kept.isEmpty()) {
            kept = currentRecords(database, compacted);
        }
        CRC32C hash = new CRC32C();
        hash.update(Bucket.KEY.nameBytes());
        LongConsumer reached = progress().step("Hashing", revision);
        try (BackendSnapshot.Cursor cursor = upTo(database, revision)) {
            while (cursor.next()) {
                long main = Schema.revision(cursor.key());
                if (main > compacted || kept.contains(ByteString.copyFrom(cursor.key()))) {
                    hash.update(cursor.key());
                    hash.update(cursor.value());
                }
                reached.accept(main);
            }
        }
        return hash.getValue();
    }

    private static Set<ByteString> currentRecords(BackendSnapshot database, long revision) throws IOException {
        Map<ByteString, ByteString> current = new HashMap<>();
        try (BackendSnapshot.Cursor cursor = upTo(database, revision)) {
            while (cursor.next()) {
                ByteString key = Schema.userKey(cursor.value());
                if (Schema.tombstone(cursor.key())) {
                    current.remove(key);
                } else {
                    current.put(key, ByteString.copyFrom(cursor.key()));
                }
            }
        }
        return new HashSet<>(current.values());
    }

    private static BackendSnapshot.Cursor upTo(BackendSnapshot database, long revision) throws IOException {
        return database.scan(Bucket.KEY, new byte[0], Schema.revisionKey(Math.max(0, revision + 1)));
    }
}
