package dev.quoin.ctl.etcdutl;

import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.wal.WalException;
import dev.quoin.common.datadir.DataLayout;
import dev.quoin.common.datadir.RestartRevision;
import dev.quoin.common.datadir.StoreSchema;
import dev.quoin.common.file.FileChange;
import dev.quoin.ctl.CommandException;
import dev.quoin.ctl.offline.OfflineMember;
import dev.quoin.ctl.offline.ProviderOptions;
import dev.quoin.server.offline.NewCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "restore",
        description = {
            "Creates the data directory of one member of a new cluster from a snapshot.",
            "Both Quoin and etcd can start on it. Keys, leases, users and roles are kept; the members are replaced."
        })
final class RestoreCommand extends OfflineCommand {
    /** In the new data directory, whose disk has room for the data. */
    private static final String SCRATCH = DataLayout.MEMBER + ".replay";

    /** The bundles that the new member is to start with, and what an interrupted restore leaves in the data directory. */
    private static final List<String> LEFTOVERS = List.of(
            "quoin.bundles",
            NewDirectory.PART,
            SCRATCH,
            FileChange.part(Path.of(DataLayout.MEMBER_JOURNAL)).toString());

    @Parameters(
            paramLabel = "FILE",
            description = "The snapshot file to restore, or a stopped member's data directory.")
    private List<Path> files = new ArrayList<>();

    @Option(
            names = "--data-dir",
            paramLabel = "DIR",
            description = "The data directory to create; must be empty or not exist (default: NAME.etcd).")
    private String dataDirectory = "";

    @Option(names = "--wal-dir", paramLabel = "DIR", description = "A separate WAL directory; must not exist.")
    private String walDirectory = "";

    @Option(
            names = "--source-wal-dir",
            paramLabel = "DIR",
            description = "The WAL of the data directory that is restored, if its member ran with --wal-dir.")
    private String sourceWalDirectory = "";

    @Option(names = "--name", description = "The member's name (default: ${DEFAULT-VALUE}).")
    private String name = "default";

    @Option(
            names = "--initial-cluster",
            paramLabel = "NAME=URL,...",
            description = "Names and peer URLs of all members of the new cluster (default: ${DEFAULT-VALUE}).")
    private String initialCluster = "default=http://localhost:2380";

    @Option(
            names = "--initial-cluster-token",
            description = "The text from which the new cluster's IDs are derived (default: random for a cluster of one"
                    + " member, and otherwise derived from the snapshot and the new revision).")
    private @Nullable String token;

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
            description =
                    "Raise the revision by N; needs --mark-compacted. With neither option, the revision is raised and"
                            + " marked as compacted, to one that follows from the clock. Several members agree on it when"
                            + " they start. 0 keeps the revision and the history.")
    private @Nullable Long bumpOption;

    @Option(
            names = "--mark-compacted",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "BOOL",
            description = "Mark the revision set by --bump-revision as compacted, so that watchers and caches reload.")
    private @Nullable Boolean markCompacted;

    /** etcd's setting for bbolt's memory map, which is not used here. */
    @Option(names = "--initial-memory-map-size", hidden = true)
    String memoryMapSize = "";

    @Mixin
    private ProviderOptions providers = new ProviderOptions();

    @Override
    void run() throws IOException, CommandException {
        Path file = file(files);
        OptionalLong bump = bump();
        boolean alone = !hasSeveralMembers();
        Path data = Path.of(dataDirectory.isEmpty() ? name + ".etcd" : dataDirectory);
        OfflineMember member = providers.member(data, optional(walDirectory));
        member.requireFinished();
        if (Files.isRegularFile(data) || !LEFTOVERS.containsAll(member.disk().list(data))) {
            throw new CommandException("data-dir \"" + data + "\" not empty or could not be read");
        }
        if (member.disk().exists(member.walDirectory())) {
            throw new CommandException("wal-dir \"" + walDirectory + "\" exists");
        }
        OfflineMember source = Databases.readerOf(file, optional(sourceWalDirectory), providers);
        if (source.hasProviders() && !member.hasProviders()) {
            // A copy of a member's files is not written past its providers. The new member waits for them.
            member = source.copyAt(data, optional(walDirectory));
        }
        NewCluster cluster;
        long latest;
        long revision;
        member.disk().delete(data.resolve(SCRATCH));
        try (StoredState state = open(file, source, member)) {
            DigestCheck digest = skipHashCheck ? DigestCheck.SKIPPED : DigestCheck.start(source, file);
            try {
                BackendSnapshot stored = new EditedDatabase(state.database());
                latest = Schema.latestRevision(stored);
                revision = raised(latest, bump, alone);
                String chosen =
                        token != null ? token : alone ? RestoredToken.random() : RestoredToken.of(stored, revision);
                cluster = OfflineMember.newCluster(name, initialCluster, peerUrls, chosen);
                EditedDatabase database = edit(state, latest, revision);
                if (bump.isEmpty() && !alone) {
                    database.putMeta(StoreSchema.RESTORED_REVISION, RestartRevision.key(revision));
                }
                RestoredDirectory.write(database, cluster, member, digest, progress());
            } catch (IOException | CommandException | RuntimeException e) {
                // A wrong digest explains any other failure, and is what etcd reports.
                digest.await();
                throw e;
            }
        }
        cluster.describe().forEach(err()::println);
        if (bump.isEmpty()) {
            err().println("Raised the revision to " + revision
                    + " and marked it as compacted, so that clients reload.");
        }
        if (bump.isEmpty() && !alone) {
            long enough = Math.max(revision, raised(latest, bump, true)) - latest;
            err().println(
                            "The members raise it again when they start, above all earlier revisions. etcd and Quoin 2.0 cannot:"
                                    + " if a member will run one of them, restore every member with the same options --bump-revision="
                                    + enough
                                    + " --mark-compacted. Each restore prints another number, so give this one to all members.");
        }
        err().println("Restored " + file + " to " + data);
    }

    /** Empty if the options leave the choice to this command. */
    private OptionalLong bump() throws CommandException {
        if (bumpOption == null && markCompacted == null) {
            return OptionalLong.empty();
        }
        long bump = Objects.requireNonNullElse(bumpOption, 0L);
        if (bump < 0) {
            throw new CommandException("--bump-revision must not be negative");
        }
        if (Objects.requireNonNullElse(markCompacted, false) != (bump > 0)) {
            throw failure(BAD_ARGUMENTS, "--mark-compacted required if --revision-bump > 0");
        }
        return OptionalLong.of(bump);
    }

    private static long raised(long latest, OptionalLong bump, boolean alone) throws CommandException {
        if (bump.isEmpty()) {
            return alone
                    ? RestartRevision.alone(latest, System.currentTimeMillis())
                    : RestartRevision.separately(latest);
        }
        if (bump.getAsLong() > 0 && bump.getAsLong() > Schema.REVISION_MAX - latest) {
            throw new CommandException("--bump-revision would raise the revision above " + Schema.REVISION_MAX
                    + "; give a smaller number");
        }
        return latest + bump.getAsLong();
    }

    /** A member's store is restored with the writes that are only in its WAL. */
    private StoredState open(Path file, OfflineMember source, OfflineMember target)
            throws IOException, CommandException {
        Path wal = optional(sourceWalDirectory);
        boolean isMember = Databases.dataDirectoryOf(file).isPresent();
        if (wal != null && (!isMember || !Files.isDirectory(wal))) {
            throw new CommandException("--source-wal-dir must be a directory, and FILE a member's data directory");
        }
        if (!isMember || !skipHashCheck) {
            return Databases.openWithoutLog(file, source);
        }
        boolean etcdsFile = !Files.isDirectory(file) && !Databases.isQuoin(source);
        String withoutLog = "If the WAL is lost, give an empty directory as --source-wal-dir; the restore then lacks"
                + " the writes that were only in the WAL";
        if (source.walSegments().isEmpty()) {
            if (wal == null && Databases.isQuoin(source)) {
                throw new CommandException("no WAL found in " + source.walDirectory() + ", and the store may lack"
                        + " acknowledged writes: give the member's --wal-dir as --source-wal-dir. " + withoutLog);
            }
            err().println("Warning: there is no WAL in " + source.walDirectory()
                    + ", so the restore may lack the member's last writes");
            return Databases.openWithoutLog(file, source);
        }
        Path scratch = target.dataDirectory().resolve(SCRATCH);
        LatestData.Scratch create = () -> {
            boolean existed = target.disk().exists(target.dataDirectory());
            target.disk().createDirectories(scratch);
            if (!existed) {
                target.disk()
                        .syncDirectory(scratch.toAbsolutePath().resolve("../..").normalize());
            }
            return scratch;
        };
        LatestData latest = new LatestData(source, create, err()::println);
        StoredState state;
        try {
            state = latest.open();
        } catch (WalException e) {
            throw new CommandException(e.getMessage() + ". " + withoutLog, e);
        }
        // The other members may be restored from copies of the file alone, and would then have other data.
        if (etcdsFile && latest.addedRevisions() && hasSeveralMembers()) {
            state.close();
            throw new CommandException(file + " lacks writes that are in the WAL beside it. Copy all of "
                    + source.dataDirectory() + " to each member, and restore that directory instead of the file");
        }
        return state;
    }

    // No signature here may name a class of the server: picocli reads them all, also in a distribution without it.
    private boolean hasSeveralMembers() throws CommandException {
        NewCluster cluster = OfflineMember.newCluster(name, initialCluster, peerUrls, "");
        return cluster.bootstrapEntries().size() > 1;
    }

    private EditedDatabase edit(StoredState state, long latest, long revision) throws IOException, CommandException {
        Databases.warnOfUnknownBuckets(state.database(), err()::println);
        EditedDatabase database = new EditedDatabase(state.database());
        database.deleteMeta(StoreSchema.RESTORED_REVISION);
        if (revision > latest) {
            byte[] key = RestartRevision.key(revision);
            database.put(Bucket.KEY, key, new byte[0]);
            database.putMeta(StoreSchema.SCHEDULED_COMPACTION, key);
        }
        if (level() >= 5 || Schema.number(database, StoreSchema.TERM) != 0) {
            database.putMeta(StoreSchema.TERM, Schema.number(1));
        }
        return database;
    }
}
