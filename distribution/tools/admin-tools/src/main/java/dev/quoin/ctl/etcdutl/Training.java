package dev.quoin.ctl.etcdutl;

import com.google.protobuf.ByteString;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.env.DiskFile;
import dev.quoin.ctl.etcdhelper.Etcdhelper;
import dev.quoin.ctl.offline.ImageFile;
import dev.quoin.ctl.offline.OfflineMember;
import dev.quoin.ctl.quoin.Quoin;
import dev.quoin.etcdctl.cli.TrainingServer;
import dev.quoin.rpc.mvccpb.KeyValue;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Runs common commands of {@code etcdutl}, {@code quoin} and {@code etcdhelper}, so that the JVM can put the classes that they load into
 * its class cache.
 */
public final class Training {
    private Training() {}

    /** Takes a directory for temporary files. */
    public static void main(String[] arguments) throws IOException, GeneralSecurityException {
        Path work = Path.of(arguments[0]);
        String snapshot = writeSnapshot(work).toString();
        etcdutl("snapshot", "status", snapshot, "--write-out=table");
        etcdutl("snapshot", "restore", snapshot, "--skip-hash-check", "--data-dir=" + work.resolve("restored"));
        etcdutl("hashkv", snapshot);
        Quoin.commandLine().execute("--help");
        for (List<String> options : TrainingServer.start(work)) {
            List<String> command = new ArrayList<>(options);
            command.addAll(List.of("get", "k"));
            Etcdhelper.commandLine(System.out, System.err).execute(command.toArray(String[]::new));
        }
        Runtime.getRuntime().halt(0);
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
