package dev.quoin.ctl.etcdutl;

import dev.quoin.api.backend.Bucket;
import dev.quoin.common.datadir.StoreSchema;
import dev.quoin.ctl.CommandException;
import dev.quoin.ctl.offline.OfflineMember;
import dev.quoin.server.offline.NewCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "restore",
        description = {
            "Creates the data directory of one member of a new cluster from a snapshot.",
            "Both Quoin and etcd can start on it. Keys, leases, users and roles are kept; the members are replaced."
        })
final class RestoreCommand extends OfflineCommand {
    @Parameters(paramLabel = "FILE", description = "The snapshot file to restore.")
    private List<Path> files = new ArrayList<>();

    @Option(
            names = "--data-dir",
            paramLabel = "DIR",
            description = "The data directory to create; must be empty or not exist (default: NAME.etcd).")
    private String dataDirectory = "";

    @Option(names = "--wal-dir", paramLabel = "DIR", description = "A separate WAL directory; must not exist.")
    private String walDirectory = "";

    @Option(names = "--name", description = "The member's name (default: ${DEFAULT-VALUE}).")
    private String name = "default";

    @Option(
            names = "--initial-cluster",
            paramLabel = "NAME=URL,...",
            description = "Names and peer URLs of all members of the new cluster (default: ${DEFAULT-VALUE}).")
    private String initialCluster = "default=http://localhost:2380";

    @Option(names = "--initial-cluster-token", description = "The new cluster's token (default: ${DEFAULT-VALUE}).")
    private String token = "etcd-cluster";

    @Option(
            names = "--initial-advertise-peer-urls",
            paramLabel = "URL,...",
            description = "This member's peer URLs (default: ${DEFAULT-VALUE}).")
    private String peerUrls = "http://localhost:2380";

    @Option(
            names = "--skip-hash-check",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "BOOL",
            description = "Do not verify the snapshot's SHA-256 hash; required for a database file copied from a"
                    + " data directory, which has none.")
    private boolean skipHashCheck;

    @Option(
            names = "--bump-revision",
            paramLabel = "N",
            description = "Raise the revision by N; needs --mark-compacted.")
    private long bump;

    @Option(
            names = "--mark-compacted",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "BOOL",
            description = "Mark the revision set by --bump-revision as compacted, so that watchers and caches reload.")
    private boolean markCompacted;

    /** etcd's setting for bbolt's memory map, which is not used here. */
    @Option(names = "--initial-memory-map-size", hidden = true)
    String memoryMapSize = "";

    @Override
    void run() throws IOException, CommandException {
        Path file = file(files);
        if (bump < 0) {
            throw new CommandException("--bump-revision must not be negative");
        }
        if (markCompacted != (bump > 0)) {
            throw failure(BAD_ARGUMENTS, "--mark-compacted required if --revision-bump > 0");
        }
        NewCluster cluster = OfflineMember.newCluster(name, initialCluster, peerUrls, token);
        Path data = Path.of(dataDirectory.isEmpty() ? name + ".etcd" : dataDirectory);
        OfflineMember member = OfflineMember.at(data, optional(walDirectory));
        if (Files.isRegularFile(data)
                || !List.of(NewDirectory.PART).containsAll(member.disk().list(data))) {
            throw new CommandException("data-dir \"" + data + "\" not empty or could not be read");
        }
        if (member.disk().exists(member.walDirectory())) {
            throw new CommandException("wal-dir \"" + walDirectory + "\" exists");
        }
        try (StoredState state = Databases.open(file, err()::println)) {
            DigestCheck digest = skipHashCheck ? DigestCheck.SKIPPED : DigestCheck.start(member.images(), file);
            try {
                RestoredDirectory.write(edit(state), cluster, member, digest, progress());
            } catch (IOException | CommandException | RuntimeException e) {
                // A wrong digest explains any other failure, and is what etcd reports.
                digest.await();
                throw e;
            }
        }
        cluster.describe().forEach(err()::println);
        err().println("Restored " + file + " to " + data);
    }

    private EditedDatabase edit(StoredState state) throws IOException, CommandException {
        for (String bucket : Databases.unknownBuckets(state.database())) {
            err().println("Warning: the bucket \"" + bucket + "\" is not etcd's, and is not restored");
        }
        EditedDatabase database = new EditedDatabase(state.database());
        if (bump > 0) {
            bumpRevision(database);
        }
        if (level() >= 5 || Schema.number(database, StoreSchema.TERM) != 0) {
            database.putMeta(StoreSchema.TERM, Schema.number(1));
        }
        return database;
    }

    private void bumpRevision(EditedDatabase database) throws IOException, CommandException {
        long latest = Schema.latestRevision(database);
        if (bump > Schema.REVISION_MAX - latest) {
            throw new CommandException("--bump-revision would raise the revision above " + Schema.REVISION_MAX
                    + "; give a smaller number");
        }
        byte[] revision = Schema.revisionKey(latest + bump);
        database.put(Bucket.KEY, revision, new byte[0]);
        database.putMeta(StoreSchema.SCHEDULED_COMPACTION, revision);
    }
}
