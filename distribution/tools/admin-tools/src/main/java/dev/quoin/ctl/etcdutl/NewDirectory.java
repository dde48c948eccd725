package dev.quoin.ctl.etcdutl;

import dev.quoin.api.env.ByteSource;
import dev.quoin.api.env.Disk;
import dev.quoin.api.raft.HardState;
import dev.quoin.api.raft.SnapshotMetadata;
import dev.quoin.api.wal.LogContent;
import dev.quoin.api.wal.SnapshotMark;
import dev.quoin.api.wal.WriteAheadLog;
import dev.quoin.common.datadir.DataLayout;
import dev.quoin.common.file.FileChange;
import dev.quoin.ctl.offline.OfflineMember;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A member's directory in the making, in etcd's format. It is built as {@code member.part} within the data directory, which
 * may be a mount point, and renamed when it is durable. A WAL directory elsewhere is renamed in the same {@link FileChange}, and
 * first, for an etcd that starts in between: it refuses a WAL without its snapshot, but bootstraps on a database without a WAL.
 */
final class NewDirectory implements AutoCloseable {
    static final String PART = DataLayout.MEMBER_PART;

    private final OfflineMember member;
    private final Disk disk;
    private final Path part;
    private final Path wal;
    private final boolean walInside;
    private final Path walPart;
    private final boolean existed;

    NewDirectory(OfflineMember member) {
        this.member = member;
        this.disk = member.disk();
        this.part = member.dataDirectory().resolve(PART);
        this.wal = member.walDirectory().toAbsolutePath().normalize();
        Path memberDirectory = member.memberDirectory().toAbsolutePath().normalize();
        this.walInside = wal.startsWith(memberDirectory);
        this.walPart = walInside ? part.resolve(memberDirectory.relativize(wal)) : Path.of(wal + ".part");
        this.existed = disk.exists(member.dataDirectory());
    }

    /** Removes what an interrupted run has left. */
    void begin() throws IOException {
        member.requireFinished();
        disk.delete(part);
        disk.delete(walPart);
        member.keepingOwners();
        disk.createDirectories(snapDirectory());
    }

    /** A place for temporary files; to be deleted before {@link #commit}. */
    Path scratch() {
        return part.resolve("scratch");
    }

    void writeDatabase(EditedDatabase database, Progress progress) throws IOException {
        database.write(member, snapDirectory().resolve(DataLayout.ETCD_DATABASE), false, progress);
    }

    /** The snapshot that a new directory starts from, with its v2 tree as JSON. */
    record Start(SnapshotMetadata point, ByteSource tree) {}

    /** Writes the WAL and the snapshot; the entries either end at the snapshot or follow it. */
    void writeLog(LogContent content, Optional<Start> snapshot) throws IOException {
        disk.createDirectories(parent(walPart));
        try (WriteAheadLog log = member.logs().create(walPart, content.metadata())) {
            long index = snapshot.map(start -> start.point().index()).orElse(0L);
            log.save(
                    HardState.EMPTY,
                    content.entries().stream()
                            .filter(entry -> entry.index() <= index)
                            .toList());
            if (snapshot.isPresent()) {
                member.snapshots()
                        .save(
                                snapDirectory(),
                                snapshot.get().point(),
                                snapshot.get().tree());
                log.saveMark(new SnapshotMark(
                        index,
                        snapshot.get().point().term(),
                        snapshot.get().point().confState()));
            }
            log.save(
                    content.hardState(),
                    content.entries().stream()
                            .filter(entry -> entry.index() > index)
                            .toList());
            log.sync();
        }
    }

    void commit() throws IOException {
        member.recordProviders(snapDirectory());
        disk.syncDirectory(snapDirectory());
        disk.syncDirectory(part);
        member.restoreOwners();
        FileChange change = new FileChange(member.journal());
        if (!walInside) {
            change.rename(walPart, wal);
        }
        change.rename(part, member.memberDirectory()).commit();
        if (!existed) {
            disk.syncDirectory(parent(member.dataDirectory()));
        }
    }

    /** Removes all that was written and not committed. */
    @Override
    public void close() throws IOException {
        if (!disk.exists(member.journal())) {
            disk.delete(walPart);
            disk.delete(part);
            if (!existed && disk.list(member.dataDirectory()).isEmpty()) {
                disk.delete(member.dataDirectory());
            }
        }
    }

    private Path snapDirectory() {
        return part.resolve(DataLayout.SNAP);
    }

    private static Path parent(Path path) {
        return path.toAbsolutePath().resolve("..").normalize();
    }
}
