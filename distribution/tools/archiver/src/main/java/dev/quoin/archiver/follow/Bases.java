package dev.quoin.archiver.follow;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.Uninterruptibles;
import dev.quoin.api.env.Clock;
import dev.quoin.archiver.store.ArchiveFile;
import dev.quoin.archiver.store.ArchiveStore;
import dev.quoin.archiver.store.Catalog;
import dev.quoin.archiver.store.Checksums;
import dev.quoin.archiver.store.Position;
import dev.quoin.archiver.store.Snapshots;
import dev.quoin.archiver.store.TemporaryDisk;
import dev.quoin.archiver.store.Timeline;
import dev.quoin.client.Client;
import dev.quoin.rpc.archive.LogPoint;
import dev.quoin.rpc.archive.ReadLogRequest;
import dev.quoin.rpc.archive.ReadLogResponse;
import dev.quoin.rpc.etcdserverpb.SnapshotRequest;
import dev.quoin.rpc.etcdserverpb.SnapshotResponse;
import dev.quoin.rpc.grpc.etcdserverpb.MaintenanceGrpc;
import io.grpc.Context;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Takes base snapshots beside the reading of the log. Its methods are for the archiver's thread. */
final class Bases implements AutoCloseable {

    private static final int DOWNLOAD_HOURS_MAX = 6;
    private static final long STALL_NANOS = Duration.ofSeconds(2).toNanos();

    private static final long PROGRESS_NANOS = Duration.ofSeconds(10).toNanos();

    private final Destination destination;
    private final Archiver.Settings settings;
    private final Consumer<String> log;
    private final ExecutorService thread;
    private final Clock clock;
    private @Nullable ArchiveFile newest;
    private boolean requested;
    private @Nullable Future<Boolean> intact;
    private @Nullable Future<Download> download;
    private @Nullable Client source;
    private Context.CancellableContext call = Context.ROOT.withCancellation();
    private volatile long pieceAt;
    private final Failures.Retry retry;

    /** The base that was downloaded, and is kept until it is stored. */
    private @Nullable Upload waiting;

    /** The running attempt to store {@link #waiting}. */
    private @Nullable Future<?> upload;

    /** If the running download is of a base after this entry, the log must prove to have that base. -1 if none is of use. */
    private long limit;

    /** @param witness an entry of the base's history, at the base or after it */
    private record Download(Path file, ArchiveFile base, LogPoint witness) {}

    /** @param thread runs one task at a time; {@link #close} shuts it down */
    Bases(
            Destination destination,
            Archiver.Settings settings,
            ExecutorService thread,
            Clock clock,
            Failures failures,
            Consumer<String> log) {
        this.thread = thread;
        this.clock = clock;
        retry = failures.retry("cannot take a base snapshot: ", Duration.ofSeconds(5), Duration.ofMinutes(1));
        this.destination = destination;
        this.settings = settings;
        this.log = log;
    }

    /** The newest base from which the stored log goes on to its end; null if one is needed. */
    @Nullable
    ArchiveFile newest() {
        return newest;
    }

    void newest(@Nullable ArchiveFile base) {
        newest = base;
        intact = null;
    }

    /** Returns whether a base waits for the store, without which the newest log cannot be restored. */
    boolean holdsTheOnlyBase() {
        return waiting != null && newest == null;
    }

    /** Takes the next base without waiting for the interval. */
    void request() {
        requested = true;
    }

    /** Drops the base that is being downloaded if it is after an entry, unless the log still leads to it. With -1 it drops any. */
    void discardAfter(long index) {
        limit = Math.min(limit, index);
    }

    /** Goes on from the newest base of an earlier run, if it has the key, and the log leads from it to an entry. */
    void resume(Catalog catalog, long end, String keyId) {
        for (Catalog.Span span : catalog.spans()) {
            ArchiveFile base = span.bases().get(span.bases().size() - 1);
            if (span.end().index() == end && base.key().equals(keyId)) {
                resume(base);
            } else if (span.damaged()) {
                log.accept(span.hole());
            }
        }
    }

    /** The base is given up if it turns out to be damaged. */
    private void resume(ArchiveFile base) {
        newest(base);
        intact = thread.submit(() -> {
            try (ArchiveStore store = destination.open()) {
                return Checksums.intact(store, base);
            }
        });
    }

    /**
     * Takes the next step of checking or downloading a base, if any is due.
     *
     * @param received the index of the last entry that was read
     * @param uptime the archive's
     */
    void advance(Client member, MemberTerm proven, Owner owner, long received, long uptime)
            throws IOException, InterruptedException {

        try {
            if (intact != null) {
                if (intact.isDone()) {
                    endCheck(intact);
                }
            } else if (download != null) {
                if (!member.equals(source) && clock.nanos() - pieceAt > STALL_NANOS) {
                    call.cancel(new IOException("the member has stopped answering"));
                }
                if (download.isDone()) {
                    Download done = download.get();
                    if (done.base().last() > limit && limit >= 0 && hasEntry(member, proven, done.witness())) {
                        limit = Long.MAX_VALUE;
                    }
                    endDownload(done, owner, received, uptime);
                }
            } else if (waiting == null && due(received, uptime) && retry.due()) {
                requested = false;
                limit = Long.MAX_VALUE;
                source = member;
                pieceAt = clock.nanos();
                call = Context.ROOT.withCancellation();
                Context.CancellableContext context = call;
                download = thread.submit(() -> download(member, proven, owner, context));
            }
        } catch (ExecutionException e) {
            download = null;
            requested = true;
            retry.failed(Objects.requireNonNullElse(e.getCause(), e));
        }
    }

    /**
     * Takes the next step of storing a base that was downloaded. It does not need the cluster.
     *
     * @param start the position from which the log has no hole
     * @param stored the end of the stored log
     * @param outage whether the store is failing
     */
    void store(Position start, Position stored, boolean outage) throws InterruptedException {
        Upload base = waiting;
        if (base == null) {
            return;
        }
        if (upload != null) {
            if (upload.isDone()) {
                endUpload(upload, base, start);
            }
        } else if (!outage && retry.due() && base.file().position().compareTo(stored) <= 0) {
            // Not earlier: a base that is ahead of the stored log would make the entries before it look lost.
            upload = thread.submit(() -> {
                upload(base);
                return null;
            });
        }
    }

    private void endUpload(Future<?> ended, Upload base, Position start) throws InterruptedException {
        upload = null;
        try {
            ended.get();
            newest(base.file().position().compareTo(start) >= 0 ? base.file() : newest);
            waiting = null;
            retry.succeeded();
        } catch (ExecutionException e) {
            retry.failed(Objects.requireNonNullElse(e.getCause(), e));
            if (base.lost()) {
                waiting = null;
                requested = true;
            }
        }
    }

    /** Two logs with the same request at an index are equal up to it. An entry without a request proves nothing. */
    private static boolean hasEntry(Client member, MemberTerm proven, LogPoint entry) throws IOException {
        ReadLogResponse response = LogSource.readIds(
                member,
                ReadLogRequest.newBuilder()
                        .setAfter(LogPoint.newBuilder().setIndex(entry.getIndex() - 1))
                        .build());
        return entry.getRequestId() != 0
                && MemberTerm.of(response).equals(proven)
                && new Timeline.Request(entry.getIndex(), entry.getRequestId())
                        .equals(Continuity.last(response.getBatch(), entry.getIndex(), null));
    }

    private void endDownload(Download done, Owner owner, long received, long uptime) throws IOException {
        if (done.base().last() > limit) {
            log.accept("discarding the base snapshot of " + done.base().end()
                    + ": the cluster's log is no longer known to lead to it; taking another");
            Files.deleteIfExists(done.file());
            download = null;
            requested = true;
        } else if (done.base().last() <= received) {
            download = null;
            waiting = Upload.of(owner.base(done.base().end(), uptime), owner.key(), done.file());
        }
    }

    private void endCheck(Future<Boolean> ended) throws InterruptedException {
        String name = Objects.requireNonNull(newest).name();
        intact = null;
        try {
            if (!ended.get()) {
                log.accept(name + " is damaged");
                newest(null);
            }
        } catch (ExecutionException e) {
            log.accept("cannot read " + name + ": " + e.getCause());
            retry.failed(Objects.requireNonNullElse(e.getCause(), e));
            newest(null);
        }
    }

    private boolean due(long received, long uptime) {
        return newest == null
                || (received > newest.last()
                        && (requested
                                || uptime - newest.uptime()
                                        >= settings.baseInterval().toMillis()));
    }

    private Download download(Client member, MemberTerm proven, Owner owner, Context.CancellableContext context)
            throws IOException {
        log.accept("taking a base snapshot");
        Path file = destination.newFile();
        Context outer = context.attach();
        try {
            Iterator<SnapshotResponse> pieces = MaintenanceGrpc.newBlockingStub(member.channel())
                    .withDeadlineAfter(DOWNLOAD_HOURS_MAX, TimeUnit.HOURS)
                    .snapshot(SnapshotRequest.getDefaultInstance());
            ReadLogResponse position;
            try (OutputStream out = TemporaryDisk.newOutputStream(file)) {
                pieces.next().getBlob().writeTo(out);
                position = position(member, proven, owner.clusterId());
                long reportedAt = clock.nanos();
                while (pieces.hasNext()) {
                    pieceAt = clock.nanos();
                    SnapshotResponse piece = pieces.next();
                    piece.getBlob().writeTo(out);
                    if (pieceAt - reportedAt >= PROGRESS_NANOS) {
                        reportedAt = pieceAt;
                        log.accept("base snapshot: " + (Files.size(file) >> 20) + " MiB read, "
                                + (piece.getRemainingBytes() >> 20) + " MiB left");
                    }
                }
            }
            // By the member's clock, as the times of entries are.
            long time = position.getCompleteUntil() + 1;
            return new Download(
                    file,
                    Snapshots.describe(file, time, owner.archive()),
                    position.getBatch().getLast());
        } catch (IOException | RuntimeException e) {
            Files.deleteIfExists(file);
            throw e;
        } finally {
            context.detachAndCancel(outer, null);
        }
    }

    private static ReadLogResponse position(Client member, MemberTerm proven, long clusterId) throws IOException {
        ReadLogResponse position = LogSource.read(member, ReadLogRequest.getDefaultInstance());
        if (position.getHeader().getClusterId() != clusterId
                || !MemberTerm.of(position).equals(proven)
                || position.getCompleteUntil() == 0) {
            throw new IOException("another member answered, or the leader changed, during the request");
        }
        return position;
    }

    private void upload(Upload base) throws IOException {
        try (ArchiveStore store = destination.open()) {
            base.run(store);
        }
        base.release();
        log.accept("stored a base snapshot of " + base.file().end());
    }

    @Override
    public void close() throws IOException {
        thread.shutdownNow();
        boolean ended = Uninterruptibles.awaitTerminationUninterruptibly(thread, Duration.ofSeconds(5));
        if (waiting != null) {
            waiting.release();
        }
        if (ended && download != null && download.isDone()) {
            try {
                Files.deleteIfExists(Futures.getDone(download).file());
            } catch (ExecutionException e) {
                log.accept("the base snapshot was not completed");
            }
        }
    }
}
