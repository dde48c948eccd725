package dev.quoin.ctl.etcdutl;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.raft.Entry;
import dev.quoin.common.datadir.StoreSchema;
import dev.quoin.ctl.CommandException;
import dev.quoin.ctl.offline.DirectoryOptions;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(name = "migrate", description = "Changes the storage version of a stopped member's database.")
final class MigrateCommand extends OfflineCommand {
    /** The schema of a database without a storage version. Later ones differ only in having one. */
    private static final ClusterVersion OLDEST = new ClusterVersion(3, 5);

    private static final ClusterVersion NEWEST = new ClusterVersion(3, 7);

    @Mixin
    private DirectoryOptions directories = new DirectoryOptions();

    @Option(
            names = "--target-version",
            required = true,
            paramLabel = "X.Y",
            description = "The storage version to set: 3.5, 3.6 or 3.7.")
    private String targetVersion = "";

    @Option(
            names = "--force",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "BOOL",
            description = "Set the storage version even if that version of etcd may be unable to read the data.")
    private boolean force;

    @Override
    void run() throws IOException, CommandException {
        if (!targetVersion.matches("\\d{1,4}\\.\\d{1,4}")) {
            throw failure(
                    BAD_ARGUMENTS, "wrong target version format, expected \"X.Y\", got \"" + targetVersion + "\"");
        }
        ClusterVersion target = ClusterVersion.parse(targetVersion);
        if (target.compareTo(OLDEST) < 0) {
            throw failure(BAD_ARGUMENTS, "target version \"" + target + "\" not supported. Minimal \"3.5\"");
        }
        try (StoppedMember member = StoppedMember.open(directories.member().requireReadable())) {
            BackendSnapshot stored = member.database();
            if (stored == null || (member.isQuoin() && Schema.number(stored, StoreSchema.CONSISTENT_INDEX) == 0)) {
                err().println("There is no database to migrate: the WAL holds all data.");
                return;
            }
            ClusterVersion current = storageVersion(stored);
            if (current.equals(target)) {
                err().println("storage version up-to-date: " + current);
                return;
            }
            if (!force) {
                check(current, target, member.takeLog().entries());
            }
            EditedDatabase database = new EditedDatabase(stored);
            if (target.equals(OLDEST)) {
                database.deleteMeta(StoreSchema.STORAGE_VERSION);
            } else {
                database.putMeta(StoreSchema.STORAGE_VERSION, (target + ".0").getBytes(UTF_8));
            }
            member.commit(database, progress());
            err().println("updated storage version from " + current + " to " + target);
        }
    }

    private static ClusterVersion storageVersion(BackendSnapshot database) throws IOException, CommandException {
        String version = Schema.text(database, StoreSchema.STORAGE_VERSION);
        if (version.isEmpty() && Schema.number(database, StoreSchema.TERM) == 0) {
            throw new CommandException("missing term information: the database was last written at version 3.4 or"
                    + " earlier; run the member with etcd 3.5 or with --compatibility-level=3.5 first");
        }
        return version.isEmpty() ? OLDEST : ClusterVersion.parse(version);
    }

    private static void check(ClusterVersion current, ClusterVersion target, List<Entry> entries)
            throws CommandException {
        for (ClusterVersion version : List.of(current, target)) {
            if (version.compareTo(NEWEST) > 0) {
                throw new CommandException(
                        "cannot create migration plan: version \"" + version + ".0\" is not supported");
            }
        }
        HighestVersion logged = new HighestVersion();
        logged.of(entries);
        if (target.compareTo(current) < 0 && target.compareTo(logged.get()) < 0) {
            throw new CommandException("cannot downgrade storage, WAL contains newer entries, as the target version ("
                    + target + ".0) is lower than the version (" + logged.get() + ".0) detected from WAL logs");
        }
    }
}
