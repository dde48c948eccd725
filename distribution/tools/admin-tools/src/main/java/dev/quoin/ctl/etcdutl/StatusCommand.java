package dev.quoin.ctl.etcdutl;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.common.datadir.StoreSchema;
import dev.quoin.ctl.CommandException;
import dev.quoin.ctl.offline.ImageFile;
import dev.quoin.gocompat.text.ByteSize;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.zip.CRC32C;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(name = "status", description = "Prints a snapshot's hash, revision, number of keys and size.")
final class StatusCommand extends OfflineCommand {
    @Parameters(paramLabel = "FILE", description = "A snapshot, a database file, or a stopped member's data directory.")
    private List<Path> files = new ArrayList<>();

    @Mixin
    private ReportOptions options = new ReportOptions();

    private final CRC32C hash = new CRC32C();
    private final Set<ByteString> liveKeys = new HashSet<>();
    private long pairs;
    private long revision;

    @Override
    void run() throws IOException, CommandException {
        Path file = file(files);
        Report report = report();
        // From 3.6 on the total counts live keys; before, the pairs of all buckets.
        boolean recent = level() >= 6;
        try (StoredState state = options.open(file, err()::println)) {
            BackendSnapshot database = Objects.requireNonNull(state.database());
            ImageFile image = new ImageFile(database);
            progress().delay();
            LongConsumer read = progress().step("Records read:", 0);
            for (String bucket : image.buckets()) {
                add(image, bucket, recent, read);
            }
            long size = image.size();
            report.add("hash", "hash", "Hash", hash.getValue(), Long.toHexString(hash.getValue()))
                    .add("revision", "revision", "Revision", revision)
                    .add("total keys", "totalKey", "Keys", recent ? liveKeys.size() : pairs)
                    .add("total size", "totalSize", "Size", size, ByteSize.text(size));
            if (recent) {
                report.add("version", "version", "Version", Schema.text(database, StoreSchema.STORAGE_VERSION));
            }
        }
        out().println(report);
    }

    private void add(ImageFile image, String bucket, boolean trackKeys, LongConsumer read) throws IOException {
        hash.update(bucket.getBytes(UTF_8));
        boolean history = bucket.equals(Bucket.KEY.etcdName());
        try (BackendSnapshot.Cursor cursor = image.scan(bucket)) {
            while (cursor.next()) {
                byte[] key = cursor.key();
                byte[] value = cursor.value();
                hash.update(key);
                hash.update(value);
                read.accept(++pairs);
                if (history) {
                    revision = Schema.revision(key);
                }
                if (history && trackKeys && Schema.tombstone(key)) {
                    liveKeys.remove(Schema.userKey(value));
                } else if (history && trackKeys) {
                    liveKeys.add(Schema.userKey(value));
                }
            }
        }
    }
}
