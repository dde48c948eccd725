package dev.quoin.etcdctl.v3;

import dev.quoin.common.file.AtomicFile;
import dev.quoin.etcdctl.cli.Command;
import dev.quoin.etcdctl.cli.Etcdutl;
import dev.quoin.etcdctl.cli.Exit;
import dev.quoin.etcdctl.cli.GoText;
import dev.quoin.etcdctl.cli.Option;
import dev.quoin.os.FailureText;
import dev.quoin.os.FileModes;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/** {@code snapshot}, and {@code migrate}. All but {@code snapshot save} work on files, and are {@code etcdutl}'s. */
final class SnapshotCommands {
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
                Option.value(
                        "initial-cluster-token",
                        "",
                        "The restored cluster's token. Without one, the cluster gets IDs of its own."),
                Option.value("initial-advertise-peer-urls", "http://localhost:2380", "The member's peer URLs."),
                Option.flag(
                        "skip-hash-check",
                        "Do not verify the snapshot's hash; required for a file copied from a data directory."),
                Option.value(
                        "bump-revision",
                        "",
                        "Add this number to the snapshot's revision; it requires --mark-compacted. Without it, the revision is raised above those that clients have seen. 0 keeps the revision."),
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
                                List.of(walDir)),
                        List.of(walDir)),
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
            AtomicFile.write(
                    file,
                    part,
                    out -> version.append(SnapshotDownload.run(session, out)),
                    FileModes.ownerOnlyFile(file));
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
}
