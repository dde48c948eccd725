package dev.quoin.ctl.rebuild;

import dev.quoin.api.env.Disk;
import dev.quoin.api.snapshot.StoredSnapshot;
import dev.quoin.common.datadir.DataLayout;
import dev.quoin.ctl.offline.OfflineMember;
import dev.quoin.rpc.etcdserverpb.Metadata;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** The directory of the member that is rebuilt, which may run meanwhile. */
final class MemberDirectory {

    private static final String REFUSED = DataLayout.FETCHED_DATABASE + DataLayout.REFUSED_SUFFIX;
    private static final String PART = DataLayout.FETCHED_DATABASE + ".part";

    private final Disk disk;
    private final OfflineMember offline;
    private final Path data;
    private final Path wal;
    private final Path snap;

    MemberDirectory(OfflineMember offline) {
        this.offline = offline;
        this.disk = offline.disk();
        this.data = offline.dataDirectory();
        this.snap = offline.snapDirectory();
        this.wal = offline.walDirectory();
    }

    Path data() {
        return data;
    }

    Path wal() {
        return wal;
    }

    /** Whose directory it is; empty where the log is lost. */
    Optional<Metadata> identity() throws IOException {
        return offline.identity();
    }

    boolean running() throws IOException {
        return offline.running();
    }

    boolean fenced() throws IOException {
        return !offline.fence().isEmpty();
    }

    /** Whether the member has found that its log contradicts its cluster's. */
    boolean hasOtherHistory() {
        return disk.exists(snap.resolve(DataLayout.OTHER_HISTORY));
    }

    /** The index that a database must have reached. */
    long newestSnapshot() throws IOException {
        return offline.snapshots()
                .newestStored(snap, offline.logs().marks(wal))
                .map(StoredSnapshot::index)
                .orElse(0L);
    }

    /** Where a database is put together. */
    Path part() throws IOException {
        disk.createDirectories(snap);
        disk.delete(snap.resolve(PART));
        disk.delete(snap.resolve(REFUSED));
        return snap.resolve(PART);
    }

    /** Hands a whole database over to the member, durably. */
    void commit() throws IOException {
        offline.restoreOwners();
        disk.rename(snap.resolve(PART), offline.fetchedDatabase());
        disk.syncDirectory(snap);
    }

    /** Whether the member has not taken the database yet. */
    boolean waits() {
        return disk.exists(offline.fetchedDatabase());
    }

    /** Whether the member could not use the database. */
    boolean refused() {
        return disk.exists(snap.resolve(REFUSED));
    }

    /** Deletes a staged database that was not installed. */
    void discard() throws IOException {
        disk.delete(snap.resolve(PART));
    }

    /** Renames the existing member directory aside, to make room for a new log. */
    Path setAside(String suffix) throws IOException {
        Path member = offline.memberDirectory();
        Path aside = data.resolve(DataLayout.MEMBER + "." + suffix);
        if (disk.exists(member)) {
            disk.rename(member, aside);
        }
        // A separate WAL directory may be a mount point, which cannot be renamed.
        for (String name : disk.list(wal)) {
            if (name.endsWith(".wal") || name.endsWith(".wal.broken")) {
                disk.createDirectories(wal.resolve("wal." + suffix));
                disk.rename(wal.resolve(name), wal.resolve("wal." + suffix).resolve(name));
            }
        }
        disk.createDirectories(snap);
        disk.syncDirectory(data);
        return aside;
    }
}
