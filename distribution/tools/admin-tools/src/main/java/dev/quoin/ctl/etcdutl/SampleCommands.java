package dev.quoin.ctl.etcdutl;

import com.google.protobuf.ByteString;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.env.DiskFile;
import dev.quoin.ctl.offline.ImageFile;
import dev.quoin.ctl.offline.OfflineMember;
import dev.quoin.rpc.mvccpb.KeyValue;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/** Runs common commands of {@code etcdutl} on a tiny snapshot, for the training of the class cache. */
public final class SampleCommands {
    private SampleCommands() {}

    /** Takes a directory for temporary files. */
    public static void run(Path work) throws IOException {
        String snapshot = writeSnapshot(work).toString();
        etcdutl("snapshot", "status", snapshot, "--write-out=table");
        etcdutl("snapshot", "restore", snapshot, "--skip-hash-check", "--data-dir=" + work.resolve("restored"));
        etcdutl("hashkv", snapshot);
    }

    private static void etcdutl(String... arguments) {
        Etcdutl.execute(Etcdutl.commandLine(Map.of()), arguments);
    }

    private static Path writeSnapshot(Path work) throws IOException {
        Path file = work.resolve("snapshot.db");
        KeyValue pair = KeyValue.newBuilder()
                .setKey(ByteString.copyFromUtf8("k"))
                .setCreateRevision(2)
                .setModRevision(2)
                .setVersion(1)
                .build();
        EditedDatabase database = new EditedDatabase(null);
        database.put(Bucket.KEY, Schema.revisionKey(2), pair.toByteArray());
        try (DiskFile target = OfflineMember.at(file, null).disk().create(file)) {
            new ImageFile(database).writeTo(target, written -> {});
        }
        return file;
    }
}
