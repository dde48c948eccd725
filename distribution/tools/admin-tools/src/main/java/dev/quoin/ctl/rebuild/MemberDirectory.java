package dev.quoin.ctl.rebuild;

import dev.quoin.api.env.Disk;
import dev.quoin.api.snapshot.StoredSnapshot;
import dev.quoin.common.datadir.DataLayout;
import dev.quoin.ctl.offline.OfflineMember;
import dev.quoin.rpc.etcdserverpb.Metadata;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** The data directory of the member that is being rebuilt. The member may be running. */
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

    /** Returns the member ID and the cluster ID from the WAL, or nothing if the WAL is lost. */
    Optional<Metadata> identity() throws IOException {
        return offline.identity();
    }

    boolean running() throws IOException {
        return offline.running();
    }

    boolean fenced() throws IOException {
        return !offline.fence().isEmpty();
    }

    /** Returns whether the member has recorded that its log has diverged from the cluster's. */
    boolean hasOtherHistory() {
        return disk.exists(snap.resolve(DataLayout.OTHER_HISTORY));
    }

    /** Returns the index of the newest snapshot, or 0. A downloaded database must have reached this index. */
    long newestSnapshotIndex() throws IOException {
        return offline.snapshots()
                .newestStored(snap, offline.logs().marks(wal))
                .map(StoredSnapshot::index)
                .orElse(0L);
    }

    /** Deletes the leftovers of an earlier attempt, and returns the temporary file for the download. */
    Path prepareDownloadFile() throws IOException {
        disk.createDirectories(snap);
        disk.delete(snap.resolve(PART));
        disk.delete(snap.resolve(REFUSED));
        return snap.resolve(PART);
    }

    /** Renames the complete download to the name at which the member looks for it, and syncs the directory. */
    void handOver() throws IOException {
        offline.restoreOwners();
        disk.rename(snap.resolve(PART), offline.fetchedDatabase());
        disk.syncDirectory(snap);
    }

    /** Returns whether the member has yet to install or refuse the downloaded database. */
    boolean isDownloadPending() {
        return disk.exists(offline.fetchedDatabase());
    }

    /** Returns whether the member has refused the downloaded database. */
    boolean isDownloadRefused() {
        return disk.exists(snap.resolve(REFUSED));
    }

    /** Deletes a download that was not handed over. */
    void discardDownload() throws IOException {
        disk.delete(snap.resolve(PART));
    }

    /** Renames the existing member directory aside, to make room for a new log. */
    Path setAside(String suffix) throws IOException {
        Path member = offline.memberDirectory();
        Path aside = data.resolve(DataLayout.MEMBER + "." + suffix);
        if (disk.exists(member)) {
            disk.rename(member, aside);
        }
        // Move the WAL's files one by one, because a separate WAL directory may be a mount point, which cannot be
        // renamed.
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
