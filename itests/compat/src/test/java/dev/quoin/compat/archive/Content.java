package dev.quoin.compat.archive;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.snapshot.DatabaseImages;
import dev.quoin.env.LocalDisk;
import dev.quoin.rpc.mvccpb.KeyValue;
import dev.quoin.snapshot.BboltImages;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** What a snapshot file holds for clients, whether or not its last compaction has deleted its records yet. */
final class Content {

    private Content() {}

    static List<String> of(Path file) throws IOException {
        List<String> lines = new ArrayList<>();
        DatabaseImages images = new BboltImages(new LocalDisk());
        assertThat(images.verifyDigest(file)).isTrue();
        try (BackendSnapshot database = images.read(file)) {
            byte[] scheduled = database.get(Bucket.META, "scheduledCompactRev".getBytes(UTF_8));
            long compacted = scheduled == null ? 0 : ByteBuffer.wrap(scheduled).getLong();
            lines.add("compacted " + compacted);
            Map<String, String> atCompaction = new TreeMap<>();
            for (Bucket bucket : List.of(
                    Bucket.KEY,
                    Bucket.LEASE,
                    Bucket.AUTH,
                    Bucket.AUTH_USERS,
                    Bucket.AUTH_ROLES,
                    Bucket.ALARM,
                    Bucket.CLUSTER)) {
                try (BackendSnapshot.Cursor records = database.scan(bucket, new byte[0], null)) {
                    while (records.next()) {
                        String line = bucket + " " + TextFormat.escapeBytes(records.key()) + " "
                                + TextFormat.escapeBytes(records.value());
                        if (bucket != Bucket.KEY
                                || ByteBuffer.wrap(records.key()).getLong() > compacted) {
                            lines.add(line);
                        } else {
                            KeyValue pair = KeyValue.parseFrom(records.value());
                            atCompaction.compute(
                                    pair.getKey().toStringUtf8(),
                                    (key, before) -> pair.getVersion() == 0 ? null : line);
                        }
                    }
                }
            }
            lines.addAll(atCompaction.values());
        }
        return lines;
    }
}
