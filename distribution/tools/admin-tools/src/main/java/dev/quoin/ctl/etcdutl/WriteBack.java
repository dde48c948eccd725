package dev.quoin.ctl.etcdutl;

import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.env.Disk;
import dev.quoin.api.env.DiskFile;
import dev.quoin.api.forwarding.ForwardingDiskFile;
import dev.quoin.api.snapshot.DatabaseImage;
import dev.quoin.api.snapshot.DatabaseImages;
import dev.quoin.api.snapshot.StoredSnapshot;
import dev.quoin.api.wal.LogContent;
import dev.quoin.api.wal.SnapshotMark;
import dev.quoin.api.wal.WriteAheadLog;
import dev.quoin.api.wal.WriteAheadLogs;
import dev.quoin.common.datadir.DataLayout;
import dev.quoin.ctl.CommandException;
import dev.quoin.ctl.offline.OfflineMember;
import dev.quoin.server.offline.CurrentCopy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Makes a Quoin member's directory etcd's again.
 *
 * <p>The order: the database is written under another name, synced and read back, {@code .snap} files that it is behind are set aside,
 * it gets its name, and only when all that is durable go the marker, the backend and the checkpoints. Interrupted before
 * the marker goes, the directory is still Quoin's and the command begins again; after it, the directory is etcd's, and the
 * command takes the rest away. The log is open, and so locked, from begin to end.
 */
final class WriteBack {

    private static final String DATABASE = DataLayout.ETCD_DATABASE;
    private static final String UNFINISHED = "db.written-back";
    private static final String SET_ASIDE = ".set-aside";
    private static final String BACKEND = DataLayout.BACKEND;
    private static final String MARKER = DataLayout.BACKEND_MARKER;

    private static final ClusterVersion WITHOUT_V2 = new ClusterVersion(3, 7);

    private final Disk disk;
    private final OfflineMember member;
    private final WriteAheadLogs logs;
    private final DatabaseImages images;
    private final Path snap;
    private final Path wal;
    private final @Nullable ClusterVersion target;

    /** @param target the etcd that will use the directory, or null for one of the cluster version */
    WriteBack(OfflineMember member, @Nullable ClusterVersion target) {
        this.member = member;
        this.disk = member.disk();
        this.logs = member.logs();
        this.images = member.images();
        this.snap = member.snapDirectory();
        this.wal = member.walDirectory();
        this.target = target;
    }

    /** Does it; what was done, for the user. */
    String run() throws IOException, CommandException {
        StoppedMember.requireLog(member);
        StoppedMember.requireStopped(member);
        String fence = member.fence();
        if (!Databases.isQuoin(member)) {
            return finishEarlierRun();
        }
        if (!fence.isEmpty()) {
            throw new CommandException("this member is fenced (" + fence + "), and etcd would serve its wrong data;"
                    + " nothing was changed. Run 'etcdutl rebuild' first, or add etcd as a new member with an empty"
                    + " directory. If no other member has the data, use 'etcdutl snapshot restore' on this directory");
        }
        if (member.hasLostEntries()) {
            throw new CommandException("this member has lost acknowledged entries, and etcd would vote without"
                    + " them; nothing was changed. Run the member in its cluster until /readyz is ok, then stop it"
                    + " and try again");
        }
        CurrentCopy plan = StoredState.plan(member, true);
        StoredState state = StoredState.of(member, plan);
        WriteAheadLog log;
        try {
            log = logs.open(wal, StoppedMember.mark(plan.start()));
        } catch (IOException | RuntimeException e) {
            try (state) {
                throw e;
            }
        }
        try (log) {
            String done;
            try (state) {
                done = writeBack(state, plan.start(), log.takeContent());
            }
            // Without the marker the directory is etcd's: a run that ends here is finished by the next one.
            disk.delete(snap.resolve(BACKEND).resolve(MARKER));
            disk.syncDirectory(snap.resolve(BACKEND));
            removeLeftovers();
            return done;
        }
    }

    private String writeBack(StoredState state, Optional<StoredSnapshot> start, LogContent content)
            throws IOException, CommandException {
        ClusterVersion version = version(state, start, content);
        if (target != null && target.compareTo(version) < 0) {
            throw new CommandException("the cluster version is " + version + ", which etcd " + target
                    + " does not support; nothing was changed. Give --target-version=" + version
                    + ", and use an etcd of that version");
        }
        if ((target == null ? version : target).compareTo(WITHOUT_V2) >= 0
                && HighestVersion.hasV2Entry(content.entries())) {
            throw new CommandException("the WAL holds v2 entries, which etcd 3.7 cannot read; nothing was changed."
                    + " Run the cluster at --compatibility-level=3.6 or higher first");
        }
        long bytes = writeDatabase(state, start);
        String then = ". Start etcd " + (target == null ? version : target) + " on this directory.";
        return bytes == 0
                ? "No database is needed: etcd rebuilds it from the WAL" + then
                : "Wrote " + snap.resolve(DATABASE) + ", " + bytes + " bytes, applied up to index " + state.index()
                        + then;
    }

    private ClusterVersion version(StoredState state, Optional<StoredSnapshot> start, LogContent content)
            throws IOException, CommandException {
        HighestVersion highest = new HighestVersion();
        if (start.isPresent()) {
            highest.of(member.tree(start));
        }
        if (state.database() != null) {
            highest.of(state.database());
        }
        highest.of(content.entries());
        return highest.get();
    }

    private long writeDatabase(StoredState state, Optional<StoredSnapshot> start) throws IOException {
        BackendSnapshot database = state.database();
        Path unfinished = snap.resolve(UNFINISHED);
        long size = 0;
        disk.delete(unfinished);
        if (database != null) {
            DatabaseImage image = images.prepare(database);
            size = image.size();
            try (DiskFile file = disk.create(unfinished)) {
                image.writeTo(ForwardingDiskFile.appenderOf(file), written -> {});
                file.sync();
            }
            Databases.verify(member, unfinished, database);
        }
        setAsideSnapshotsAfter(start.map(StoredSnapshot::index).orElse(0L));
        setAsideOtherDatabase(unfinished);
        if (database == null) {
            disk.delete(snap.resolve(DATABASE));
        } else {
            disk.rename(unfinished, snap.resolve(DATABASE));
        }
        disk.syncDirectory(snap);
        return size;
    }

    /** An etcd that ran here may have stored what no entry of the WAL holds. */
    private void setAsideOtherDatabase(Path replacement) throws IOException {
        Path old = snap.resolve(DATABASE);
        if (disk.exists(old)
                && Files.size(old) > 0
                && (!disk.exists(replacement) || Files.mismatch(old, replacement) >= 0)) {
            Path aside = snap.resolve(DATABASE + SET_ASIDE);
            for (int number = 2; disk.exists(aside); number++) {
                aside = snap.resolve(DATABASE + "." + number + SET_ASIDE);
            }
            disk.rename(old, aside);
        }
    }

    /** Etcd begins at the newest {@code .snap}, which a database that is older cannot follow. */
    private void setAsideSnapshotsAfter(long index) throws IOException {
        for (String name : disk.list(snap)) {
            if (name.matches("[0-9a-f]{16}-[0-9a-f]{16}\\.snap")
                    && Long.parseUnsignedLong(name.substring(17, 33), 16) > index) {
                disk.rename(snap.resolve(name), snap.resolve(name + SET_ASIDE));
            }
        }
    }

    private String finishEarlierRun() throws IOException, CommandException {
        // An earlier run wrote no database only if there was no checkpoint, which may hold what no entry does.
        if (!disk.exists(snap.resolve(DATABASE))
                && (disk.exists(member.checkpoint(0)) || !SnapshotMark.wholeHistory(logs.marks(wal)))) {
            throw new CommandException("found neither a Quoin backend nor an etcd database in " + snap
                    + ": start the member once to rebuild its backend");
        }
        // An etcd that was started here by mistake leaves a database too.
        long checkpointed = newestCheckpointIndex();
        if (checkpointed > 0 && indexOf(snap.resolve(DATABASE)) < checkpointed) {
            throw new CommandException("etcd's database in " + snap + " is older than Quoin's checkpoint; nothing was"
                    + " changed. Move the file db away, and start the member once to rebuild its backend");
        }
        removeLeftovers();
        return "This directory is already in etcd's format.";
    }

    private long newestCheckpointIndex() throws IOException {
        // The name of the first checkpoint does not tell its index.
        long newest = indexOf(member.checkpoint(0));
        for (String name : disk.list(snap)) {
            if (StoredState.isCheckpoint(name)) {
                newest = Math.max(newest, Long.parseUnsignedLong(name.substring(0, name.indexOf('.')), 16));
            }
        }
        return newest;
    }

    private long indexOf(Path database) throws IOException {
        if (!disk.exists(database) || Files.size(database) == 0) {
            return 0;
        }
        try (BackendSnapshot stored = images.read(database)) {
            return CurrentCopy.index(stored);
        }
    }

    private void removeLeftovers() throws IOException {
        disk.delete(snap.resolve(BACKEND));
        member.deleteState();
        for (String name : disk.list(snap)) {
            if (name.matches(DataLayout.CHECKPOINT_PATTERN + "(\\.tmp)?") || name.equals(UNFINISHED)) {
                disk.delete(snap.resolve(name));
            }
        }
        disk.syncDirectory(snap);
    }
}
