package dev.quoin.ctl.etcdutl;

import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.EntryType;
import dev.quoin.api.raft.HardState;
import dev.quoin.api.raft.SnapshotMetadata;
import dev.quoin.api.snapshot.StoredSnapshot;
import dev.quoin.api.v2store.V2Store;
import dev.quoin.api.wal.LogContent;
import dev.quoin.api.wal.WriteAheadLog;
import dev.quoin.common.datadir.StoreSchema;
import dev.quoin.ctl.CommandException;
import dev.quoin.ctl.offline.DirectoryOptions;
import dev.quoin.ctl.offline.OfflineMember;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import dev.quoin.rpc.etcdserverpb.Request;
import dev.quoin.server.offline.NewCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "backup",
        description = {
            "Copies a data directory, including v2 keys, but without the member list and the"
                    + " cluster and member IDs.",
            "Start Quoin or etcd on the copy with --force-new-cluster. For v3 data, prefer 'etcdctl snapshot save'."
        })
final class BackupCommand extends OfflineCommand {
    private static final String PEER_URL = "http://localhost:2380";
    private static final String NAME = "default";

    @Mixin
    private DirectoryOptions directories = new DirectoryOptions();

    @Option(names = "--backup-dir", required = true, paramLabel = "DIR", description = "The data directory to create.")
    private Path backupDirectory = Path.of("");

    @Option(names = "--backup-wal-dir", paramLabel = "DIR", description = "A separate WAL directory to create.")
    private String backupWalDirectory = "";

    @Option(
            names = "--with-v3",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "BOOL",
            description = "Include the v3 data (default: true). With false, the member may be running.")
    private boolean withV3 = true;

    @Override
    void run() throws IOException, CommandException {
        OfflineMember source = directories.member().requireReadable();
        OfflineMember target = source.copyAt(backupDirectory, optional(backupWalDirectory));
        StoppedMember.requireLog(source);
        for (Path directory : List.of(target.memberDirectory(), target.walDirectory())) {
            if (!target.disk().list(directory).isEmpty()) {
                throw new CommandException(directory + " is not empty: choose a new directory for the backup");
            }
        }
        try (NewDirectory directory = new NewDirectory(target)) {
            directory.begin();
            if (withV3) {
                try (StoppedMember stopped = StoppedMember.open(source)) {
                    write(source, directory, stopped.snapshot(), stopped.takeLog(), stopped.database());
                }
            } else {
                writeV2(source, directory);
            }
            directory.commit();
        }
    }

    /** Reads a copy of the WAL, since a running member has the original locked. */
    private void writeV2(OfflineMember source, NewDirectory directory) throws IOException, CommandException {
        Path copy = directory.scratch();
        source.disk().createDirectories(copy);
        List<String> segments = source.disk().list(source.walDirectory()).stream()
                .filter(name -> name.endsWith(".wal"))
                .toList();
        LongConsumer copied = progress().step("Copying the WAL", segments.size());
        for (int i = 0; i < segments.size(); i++) {
            Files.copy(source.walDirectory().resolve(segments.get(i)), copy.resolve(segments.get(i)));
            copied.accept(i + 1L);
        }
        Optional<StoredSnapshot> snapshot = source.snapshots()
                .newestStored(source.snapDirectory(), source.logs().marks(copy));
        try (WriteAheadLog log = source.logs().open(copy, StoppedMember.mark(snapshot))) {
            write(source, directory, snapshot, log.takeContent(), null);
        }
        source.disk().delete(copy);
    }

    private void write(
            OfflineMember source,
            NewDirectory directory,
            Optional<StoredSnapshot> start,
            LogContent log,
            @Nullable BackendSnapshot stored)
            throws IOException, CommandException {
        NewCluster cluster = OfflineMember.newCluster(
                NAME, NAME + "=" + PEER_URL, PEER_URL, UUID.randomUUID().toString());
        EditedDatabase database = new EditedDatabase(stored);
        Optional<NewDirectory.Start> snapshot = Optional.empty();
        if (start.isPresent()) {
            V2Store tree = source.tree(start);
            cluster.writeTo(tree);
            database.replaceMembers(cluster);
            SnapshotMetadata at = new SnapshotMetadata(
                    cluster.confState(), start.get().index(), start.get().term());
            snapshot = Optional.of(new NewDirectory.Start(at, tree.snapshot()));
        } else {
            database.clearMembers();
        }
        // The commit index on disk is written late, and --force-new-cluster would discard acknowledged entries after
        // it.
        long commit = StoppedMember.mark(start).index() + log.entries().size();
        if (!withV3) {
            database.putMeta(StoreSchema.CONSISTENT_INDEX, Schema.number(commit));
            database.putMeta(StoreSchema.TERM, Schema.number(log.hardState().term()));
        }
        List<Entry> entries = new ArrayList<>();
        for (Entry entry : log.entries()) {
            entries.add(keeps(entry) ? entry : Entry.empty(entry.term(), entry.index()));
        }
        directory.writeDatabase(database, progress());
        HardState hardState = new HardState(log.hardState().term(), 0, commit);
        directory.writeLog(new LogContent(cluster.metadata(), hardState, entries), snapshot);
    }

    /** Entries about the old members are replaced by empty ones, and so are v3's unless they are wanted. */
    private boolean keeps(Entry entry) throws IOException {
        if (entry.type() != EntryType.NORMAL) {
            return false;
        }
        if (HighestVersion.hasV2Entry(List.of(entry))) {
            return !Request.parseFrom(entry.data()).getPath().startsWith("/0/members/");
        }
        InternalRaftRequest request = InternalRaftRequest.parseFrom(entry.data());
        return !request.hasClusterMemberAttrSet() && (withV3 || request.hasClusterVersionSet());
    }
}
