package dev.quoin.ctl.rebuild;

import dev.quoin.api.env.Disk;
import dev.quoin.api.raft.HardState;
import dev.quoin.api.snapshot.StoredSnapshot;
import dev.quoin.api.wal.WriteAheadLog;
import dev.quoin.common.datadir.DataLayout;
import dev.quoin.common.file.AtomicFile;
import dev.quoin.common.file.FileChange;
import dev.quoin.ctl.offline.OfflineMember;
import dev.quoin.rpc.etcdserverpb.Member;
import dev.quoin.rpc.etcdserverpb.Metadata;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The data directory of the member that is being rebuilt. The member may be running. */
final class MemberDirectory {

    private static final String REFUSED = DataLayout.FETCHED_DATABASE + DataLayout.REFUSED_SUFFIX;
    private static final String PART = DataLayout.FETCHED_DATABASE + ".part";
    private static final String REPLACING = DataLayout.MEMBER + ".replacing";
    private static final String WAL_PART = DataLayout.WAL + ".part";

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

    /** Returns the member that an interrupted replacement was about to remove from the cluster, or has removed. */
    Optional<Member> memberBeingReplaced() throws IOException {
        Path file = data.resolve(REPLACING);
        return disk.exists(file) ? Optional.of(Member.parseFrom(Files.readAllBytes(file))) : Optional.empty();
    }

    /** Records the member's name and peer URLs, which the cluster forgets when it removes the member. */
    void beginReplacement(Member member) throws IOException {
        disk.createDirectories(data);
        AtomicFile.write(
                data.resolve(REPLACING),
                data.resolve(REPLACING + ".part"),
                out -> member.writeTo(Channels.newOutputStream(out)));
        disk.syncDirectory(data);
    }

    /** Sets the member's files aside and gives it an empty log, in one {@link FileChange}. Returns where the old files are. */
    Path replace(Metadata identity, HardState state, String suffix) throws IOException {
        Path member = offline.memberDirectory().toAbsolutePath().normalize();
        Path log = wal.toAbsolutePath().normalize();
        boolean logInside = log.startsWith(member);
        Path part = data.resolve(DataLayout.MEMBER_PART);
        Path newLog = logInside ? part.resolve(member.relativize(log)) : wal.resolve(WAL_PART);
        disk.delete(part);
        disk.delete(newLog);
        disk.createDirectories(part.resolve(DataLayout.SNAP));
        try (WriteAheadLog created = offline.logs().create(newLog, identity.toByteArray())) {
            created.save(state, List.of());
            created.sync();
        }
        offline.recordProviders(part.resolve(DataLayout.SNAP));
        disk.syncDirectory(part);
        Path aside = data.resolve(DataLayout.MEMBER + "." + suffix);
        FileChange change = new FileChange(offline.journal()).rename(member, aside);
        if (!logInside) {
            // The files move one by one, because a separate WAL directory may be a mount point.
            moveSegments(change, wal, wal.resolve("wal." + suffix));
            moveSegments(change, newLog, wal);
        }
        offline.restoreOwners();
        change.rename(part, member).delete(data.resolve(REPLACING)).commit();
        disk.delete(newLog);
        return aside;
    }

    private void moveSegments(FileChange change, Path from, Path to) throws IOException {
        for (String name : disk.list(from)) {
            if (name.endsWith(".wal") || name.endsWith(".wal.broken")) {
                disk.createDirectories(to);
                change.rename(from.resolve(name), to.resolve(name));
            }
        }
    }
}
