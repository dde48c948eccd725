package dev.quoin.server;

import dev.quoin.api.env.Disk;
import dev.quoin.api.env.DiskFile;
import dev.quoin.api.providers.DirectoryRewrite.Listener;
import dev.quoin.api.providers.DirectoryRewrite.Step;
import dev.quoin.api.providers.LogSegments;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.storage.DirectoryContents;
import dev.quoin.common.datadir.DataLayout;
import dev.quoin.os.FailureText;
import dev.quoin.rpc.etcdserverpb.AlarmRequest;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import dev.quoin.server.apply.Outcome;
import dev.quoin.server.config.DataDirectory;
import dev.quoin.server.config.FreeSpace;
import dev.quoin.server.config.TextFiles;
import dev.quoin.server.providers.DirectoryListing;
import dev.quoin.server.providers.FileRole;
import dev.quoin.server.raft.CommittedLog;
import dev.quoin.server.snapshot.SnapshotTaker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * Writes a serving member's WAL, snapshot, checkpoint and small files anew. Each step is one that the member also makes by itself, so a
 * crash needs no recovery of its own.
 *
 * <p>The old segments can go only when the newest checkpoint is after the first entry of the new one. So the rewrite proposes a few
 * entries that change nothing, and needs a quorum.
 */
final class Rewrite {

    /** How long a follower, the backup or a long read may keep old files. */
    private static final Duration READERS_MAX = Duration.ofSeconds(30);

    /** What the checkpoint leaves free: two segments of the WAL. */
    private static final long SPARE_BYTES = 128L << 20;

    private static final long POLL_MILLIS = 100;
    private static final int PIECE_BYTES = 1 << 20;

    private interface Condition {
        boolean holds() throws IOException;
    }

    private final EtcdServer server;
    private final LogSegments segments;
    private final Listener listener;
    private final DataDirectory directory;
    private final Disk disk;
    private final SnapshotTaker snapshots;
    private Step step = Step.SEGMENT;

    Rewrite(EtcdServer server, LogSegments segments, Listener listener) {
        this.server = server;
        this.segments = segments;
        this.listener = listener;
        directory = server.directory();
        disk = server.disk();
        snapshots = server.consensus().snapshots();
    }

    /** Returns what the directory holds beside the files in use. */
    List<Path> run() throws IOException {
        // First, so that each attempt without a quorum or without room does not leave one more segment.
        applyEntry();
        requireRoom();
        List<Path> old = DirectoryListing.replacedByRewrite(directory).files();
        long kept = cutLog();

        enter(Step.CHECKPOINT);
        snapshots.newCheckpoint(server.loop(), (bytes, total) -> listener.reached(step, bytes, total));

        enter(Step.SMALL_FILES);
        TextFiles files = new TextFiles(directory, disk);
        for (String name : FileRole.TEXT_FILES) {
            files.rewrite(name);
        }
        rewriteReserve();
        server.saveIndexAnew();

        enter(Step.OLD_FILES);
        deleteOld(kept);
        DirectoryContents contents = DirectoryListing.of(directory);
        List<Path> left = Stream.concat(
                        old.stream().filter(contents.files()::contains),
                        contents.stores().size() > 1 ? contents.stores().stream() : Stream.of())
                .toList();
        if (!left.isEmpty()) {
            throw new IOException("old files are still in use: " + left);
        }
        return contents.setAside();
    }

    /** Begins a new segment, and returns an applied index after its first entry. */
    private long cutLog() throws IOException {
        long first = snapshots.log().cut(segments, directory.wal());
        while (server.state().applied().get() <= first) {
            applyEntry();
        }
        // Followers are sent whole blocks of entries, so one must end between that index and the checkpoint.
        snapshots.committed().endBlock();
        applyEntry();
        return first + 1;
    }

    /** Proposes to list the alarms, which etcd accepts too, and waits until that is applied. */
    private void applyEntry() throws IOException {
        enter(Step.SEGMENT);
        CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        AlarmRequest request = AlarmRequest.newBuilder()
                .setAction(AlarmRequest.AlarmAction.GET)
                .build();
        server.services()
                .pipeline()
                .proposals()
                .propose(InternalRaftRequest.newBuilder().setAlarm(request), outcome::complete);
        MemberException failure = await(outcome).failure();
        if (failure != null) {
            throw new IOException("the cluster does not take an entry: " + failure.text(), failure);
        }
    }

    /** A checkpoint that the rewrite demands is written without regard to the space that the WAL needs. */
    private void requireRoom() throws IOException {
        long needed = server.state().store().sizeInUse() + SPARE_BYTES;
        if (new FreeSpace(disk, directory).getAsLong() < needed) {
            throw new IOException("the new checkpoint needs " + (needed >> 20) + " MiB of free disk space");
        }
    }

    /** Replaces the reserve with one that takes as much space. Its bytes are random, so the old ones are not read, and may be damaged. */
    private void rewriteReserve() throws IOException {
        Path reserve = directory.backend().resolve(DataLayout.BACKEND_RESERVE);
        if (!disk.exists(reserve)) {
            return;
        }
        // A start deletes a file of this name, as it does those of unfinished transfers.
        Path copy = directory.snap().resolve("tmp0");
        disk.delete(copy);
        try {
            long space = Files.size(reserve) - PIECE_BYTES / 2;
            try (DiskFile to = disk.create(copy)) {
                byte[] piece = new byte[PIECE_BYTES];
                for (long at = 0; Math.max(at, Files.size(copy)) < space; at += piece.length) {
                    ThreadLocalRandom.current().nextBytes(piece);
                    to.write(ByteBuffer.wrap(piece), at);
                    // One large sync would stall the WAL's.
                    to.sync();
                }
            }
            disk.rename(copy, reserve);
            disk.syncDirectory(directory.backend());
        } finally {
            disk.delete(copy);
        }
    }

    private void deleteOld(long kept) throws IOException {
        CommittedLog committed = snapshots.committed();
        committed.giveUpTo(Objects.requireNonNull(snapshots.latest()).index());
        // A reader that is still behind afterwards gets a snapshot.
        awaitReaders(() -> committed.lastUnread() >= kept - 1);
        var unused = await(snapshots.deleteBefore(kept));
        awaitReaders(() -> DirectoryListing.of(directory).stores().size() <= 1);
    }

    private void awaitReaders(Condition ended) throws IOException {
        long end = System.nanoTime() + READERS_MAX.toNanos();
        while (!ended.holds() && System.nanoTime() - end < 0) {
            enter(step);
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS));
        }
    }

    private <T> T await(CompletableFuture<T> result) throws IOException {
        while (true) {
            try {
                return result.get(POLL_MILLIS, TimeUnit.MILLISECONDS);
            } catch (TimeoutException e) {
                enter(step);
            } catch (ExecutionException e) {
                throw new IOException(FailureText.of(e), e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException("interrupted", e);
            }
        }
    }

    /** Reports a step, and throws if the rewrite must end. */
    private void enter(Step next) throws IOException {
        step = next;
        if (server.closed()) {
            throw new IOException("the member has stopped or restarted");
        } else if (!listener.reached(next, 0, 0)) {
            throw new CancellationException();
        }
    }
}
