package dev.quoin.etcdctl.v3;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import dev.quoin.common.file.AtomicFile;
import dev.quoin.etcdctl.cli.Command;
import dev.quoin.etcdctl.cli.Etcdutl;
import dev.quoin.etcdctl.cli.Exit;
import dev.quoin.etcdctl.cli.GoText;
import dev.quoin.etcdctl.cli.Option;
import dev.quoin.gocompat.text.ByteSize;
import dev.quoin.os.FailureText;
import dev.quoin.os.FileModes;
import dev.quoin.rpc.etcdserverpb.SnapshotRequest;
import dev.quoin.rpc.etcdserverpb.SnapshotResponse;
import dev.quoin.rpc.grpc.etcdserverpb.MaintenanceGrpc;
import io.grpc.CallOptions;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** {@code snapshot}, and {@code migrate}. All but {@code snapshot save} work on files, and are {@code etcdutl}'s. */
final class SnapshotCommands {
    private static final int DIGEST_BYTES = 32;
    private static final int PAGE_BYTES = 512;

    private SnapshotCommands() {}

    static List<Command<Session>> all() {
        Option dataDir = Option.value("data-dir", "", "The member's data directory.");
        Option walDir = Option.value("wal-dir", "", "The member's WAL directory, if it is outside the data directory.");
        List<Option> restore = List.of(
                dataDir,
                walDir,
                Option.value("name", "default", "The member's name."),
                Option.value(
                        "initial-cluster",
                        "default=http://localhost:2380",
                        "All members of the restored cluster, as name=peerURL,name=peerURL."),
                Option.value("initial-cluster-token", "etcd-cluster", "The restored cluster's token."),
                Option.value("initial-advertise-peer-urls", "http://localhost:2380", "The member's peer URLs."),
                Option.flag(
                        "skip-hash-check",
                        "Do not verify the snapshot's hash; required for a file copied from a data directory."),
                Option.value(
                        "bump-revision",
                        "1000000000",
                        "Add this number to the snapshot's revision; if given, it requires --mark-compacted. 0 keeps the revision."),
                Option.value(
                        "source-wal-dir", "", "The WAL of the data directory that is restored, if it is elsewhere."),
                Option.flag("mark-compacted", "Mark the revision set by --bump-revision as compacted."),
                Option.value("initial-memory-map-size", "0", "Ignored: it tunes etcd's database."));
        List<Option> migrate = List.of(
                dataDir,
                walDir,
                Option.value("transformer", "", "A program that converts each v2 node to a key."),
                Option.flag("no-ttl", "Leave out keys that have a TTL."));
        return List.of(
                new Command<>(
                        "snapshot save",
                        "FILE",
                        "Save a snapshot of one member's database to FILE.",
                        SnapshotCommands::save),
                new Command<>(
                        "snapshot status",
                        "FILE",
                        "Print a snapshot's hash, revision and size.",
                        session -> Etcdutl.run(
                                session.terminal,
                                List.of("snapshot", "status", "--write-out=" + session.arguments.text("write-out")),
                                session.arguments,
                                List.of())),
                new Command<>(
                        "snapshot restore",
                        "FILE",
                        "Create a data directory from a snapshot.",
                        session -> Etcdutl.run(
                                session.terminal, List.of("snapshot", "restore"), session.arguments, restore),
                        restore),
                new Command<>(
                        "migrate",
                        "",
                        "Copy a stopped member's v2 keys to v3.",
                        session -> Etcdutl.run(session.terminal, List.of("migrate-v2"), session.arguments, migrate),
                        migrate));
    }

    /** The file gets its name only once it is whole, verified and durable. */
    private static void save(Session session) {
        if (session.endpoints().size() != 1) {
            throw Exit.error(
                    Exit.INTERRUPTED,
                    "snapshot must be requested to one selected node, not multiple "
                            + GoText.list(session.endpoints()));
        }
        Path file = Path.of(session.arguments.get(0)).toAbsolutePath();
        Path part = Path.of(file + ".part");
        StringBuilder version = new StringBuilder();
        try {
            AtomicFile.write(file, part, out -> version.append(download(session, out)), FileModes.ownerOnlyFile(file));
            AtomicFile.syncDirectory(Objects.requireNonNull(file.getParent()));
        } catch (IOException e) {
            throw Exit.error(Exit.INTERRUPTED, "could not write " + part + " (" + FailureText.of(e, part) + ")");
        } catch (StatusRuntimeException e) {
            Exit failure = session.failure(e);
            throw failure.reworded(Exit.INTERRUPTED, failure.reason());
        }
        StaleSnapshot.warn(session);
        session.println("Snapshot saved at " + session.arguments.get(0));
        if (session.level >= 6 && !version.isEmpty()) {
            session.println("Server version " + version);
        }
    }

    private static String download(Session session, FileChannel out) throws IOException {
        CallOptions options = session.arguments.has("command-timeout") ? session.deadline() : CallOptions.DEFAULT;
        Iterator<SnapshotResponse> pieces = ClientCalls.blockingServerStreamingCall(
                session.client().channel(),
                MaintenanceGrpc.getSnapshotMethod(),
                options,
                SnapshotRequest.getDefaultInstance());
        Thread main = Thread.currentThread();
        CompletableFuture<?> unused = session.terminal.trapSignals().thenRun(main::interrupt);
        Hasher digest = Hashing.sha256().newHasher();
        ByteString tail = ByteString.EMPTY;
        String version = "";
        while (pieces.hasNext()) {
            SnapshotResponse piece = pieces.next();
            version = version.isEmpty() ? piece.getVersion() : version;
            piece.getBlob().writeTo(Channels.newOutputStream(out));
            ByteString unhashed = tail.concat(piece.getBlob());
            int body = Math.max(0, unhashed.size() - DIGEST_BYTES);
            digest.putBytes(unhashed.substring(0, body).toByteArray());
            tail = unhashed.substring(body);
            session.terminal.progress(
                    ByteSize.text(out.position()), out.position(), out.position() + piece.getRemainingBytes());
        }
        if (out.position() % PAGE_BYTES != DIGEST_BYTES
                || !Arrays.equals(digest.hash().asBytes(), tail.toByteArray())) {
            throw Exit.error(
                    Exit.INTERRUPTED,
                    "the snapshot's sha256 checksum is missing or wrong;"
                            + " nothing was saved. Try again, or give another member in --endpoints");
        }
        return version;
    }
}
