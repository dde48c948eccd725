package dev.quoin.archiver.follow;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.Uninterruptibles;
import dev.quoin.archiver.store.ArchiveFile;
import dev.quoin.archiver.store.ArchiveStore;
import dev.quoin.archiver.store.Point;
import dev.quoin.archiver.store.Snapshots;
import dev.quoin.client.Client;
import dev.quoin.rpc.archive.ReadLogRequest;
import dev.quoin.rpc.archive.ReadLogResponse;
import dev.quoin.rpc.etcdserverpb.SnapshotRequest;
import dev.quoin.rpc.etcdserverpb.SnapshotResponse;
import dev.quoin.rpc.grpc.etcdserverpb.MaintenanceGrpc;
import io.grpc.Context;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Takes base snapshots beside the reading of the log, and deletes what has expired. Its methods are for the archiver's thread. */
final class Bases implements AutoCloseable {

    private static final long RETRY_NANOS = Duration.ofSeconds(5).toNanos();
    private static final long PRUNE_NANOS = Duration.ofMinutes(1).toNanos();
    private static final int DOWNLOAD_HOURS_MAX = 6;
    private static final long STALL_NANOS = Duration.ofSeconds(2).toNanos();

    private static final long PROGRESS_NANOS = Duration.ofSeconds(10).toNanos();

    private final Destination destination;
    private final Archiver.Settings settings;
    private final Consumer<String> log;
    private final ExecutorService thread = Executors.newSingleThreadExecutor(task -> new Thread(task, "archive-base"));
    private @Nullable ArchiveFile newest;
    private long newestAt = System.nanoTime();
    private @Nullable Future<Boolean> intact;
    private @Nullable Future<Download> download;
    private @Nullable Client source;
    private Context.CancellableContext call = Context.ROOT.withCancellation();
    private volatile long pieceAt;
    private @Nullable Future<ArchiveFile> upload;
    private String problem = "";
    private long notBefore = System.nanoTime();
    private long pruneAt = System.nanoTime();

    private record Download(Path file, ArchiveFile base) {}

    Bases(Destination destination, Archiver.Settings settings, Consumer<String> log) {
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
        newestAt = System.nanoTime();
        intact = null;
    }

    /** Goes on from a base of an earlier run, unless it turns out to be damaged. */
    void resume(ArchiveFile base) {
        newest(base);
        intact = thread.submit(() -> {
            try (ArchiveStore store = destination.open()) {
                return Snapshots.intact(store, base);
            }
        });
    }

    /**
     * Takes the next step, if any is due.
     *
     * @param start the index from which the stored log has no hole
     */
    void advance(Client member, Owner owner, long start, Point stored) throws InterruptedException {
        try {
            if (intact != null) {
                if (intact.isDone()) {
                    endCheck(intact);
                }
            } else if (upload != null) {
                if (upload.isDone()) {
                    ArchiveFile base = upload.get();
                    newest(base.last() >= start ? base : newest);
                    upload = null;
                    problem = "";
                    pruneAt = System.nanoTime();
                }
            } else if (download != null) {
                if (!member.equals(source) && System.nanoTime() - pieceAt > STALL_NANOS) {
                    call.cancel(new IOException("the member has stopped answering"));
                }
                // A base that is ahead of the stored log would make the entries before it look lost.
                if (download.isDone() && download.get().base().last() <= stored.index()) {
                    Download done = download.get();
                    download = null;
                    upload = thread.submit(() -> upload(done));
                }
            } else if (due(stored) && System.nanoTime() - notBefore >= 0) {
                source = member;
                pieceAt = System.nanoTime();
                call = Context.ROOT.withCancellation();
                Context.CancellableContext context = call;
                download = thread.submit(() -> download(member, owner, context));
            }
        } catch (ExecutionException e) {
            download = null;
            upload = null;
            notBefore = System.nanoTime() + RETRY_NANOS;
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            problem = "cannot take a base snapshot: "
                    + (cause instanceof StatusRuntimeException status ? LogSource.reason(status) : cause.toString());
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
            newest(null);
        }
    }

    /** Why the last attempt failed; empty once a base is stored. */
    String problem() {
        return problem;
    }

    private boolean due(Point stored) {
        if (newest == null) {
            return true;
        }
        // The second term applies if the base's time is from a clock that was ahead.
        long age = Math.max(stored.time() - newest.time(), TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - newestAt));
        return stored.index() > newest.last() && age >= settings.baseInterval().toMillis();
    }

    private Download download(Client member, Owner owner, Context.CancellableContext context) throws IOException {
        log.accept("taking a base snapshot");
        Path file = destination.newFile();
        Context outer = context.attach();
        try {
            Iterator<SnapshotResponse> pieces = MaintenanceGrpc.newBlockingStub(member.channel())
                    .withDeadlineAfter(DOWNLOAD_HOURS_MAX, TimeUnit.HOURS)
                    .snapshot(SnapshotRequest.getDefaultInstance());
            long time;
            try (OutputStream out = Files.newOutputStream(file)) {
                pieces.next().getBlob().writeTo(out);
                time = now(member, owner.clusterId());
                long reportedAt = System.nanoTime();
                while (pieces.hasNext()) {
                    pieceAt = System.nanoTime();
                    SnapshotResponse piece = pieces.next();
                    piece.getBlob().writeTo(out);
                    if (pieceAt - reportedAt >= PROGRESS_NANOS) {
                        reportedAt = pieceAt;
                        log.accept("base snapshot: " + (Files.size(file) >> 20) + " MiB read, "
                                + (piece.getRemainingBytes() >> 20) + " MiB left");
                    }
                }
            }
            return new Download(file, Snapshots.describe(file, time, owner.archive()));
        } catch (IOException | RuntimeException e) {
            Files.deleteIfExists(file);
            throw e;
        } finally {
            context.detachAndCancel(outer, null);
        }
    }

    /** By the member's clock, as the times of entries are. */
    private static long now(Client member, long clusterId) throws IOException {
        ReadLogResponse position = LogSource.read(member, ReadLogRequest.getDefaultInstance());
        if (position.getHeader().getClusterId() != clusterId || position.getCompleteUntil() == 0) {
            throw new IOException("the member has changed");
        }
        return position.getCompleteUntil() + 1;
    }

    private ArchiveFile upload(Download done) throws IOException {
        try (ArchiveStore store = destination.open();
                InputStream content = Files.newInputStream(done.file())) {
            store.put(done.base().name(), content, Files.size(done.file()));
            log.accept("stored a base snapshot of " + done.base().end());
            return done.base();
        } finally {
            Files.deleteIfExists(done.file());
        }
    }

    /** The time up to which points have expired, if pruning is due: after a new base, and when the retention has passed a base. */
    OptionalLong expiryIfDue(long now) {
        if (System.nanoTime() - pruneAt < 0 || newest == null || download != null || upload != null) {
            return OptionalLong.empty();
        }
        pruneAt = System.nanoTime() + Math.max(PRUNE_NANOS, settings.retention().toNanos() / 100);
        return OptionalLong.of(now - settings.retention().toMillis());
    }

    /** Deletes in the background what no point from a time on needs. */
    void prune(long time) {
        thread.execute(() -> delete(time));
    }

    private void delete(long time) {
        try (ArchiveStore store = destination.open()) {
            int deleted = Retention.prune(store, time, log);
            if (deleted > 0) {
                log.accept("deleted " + deleted + " expired files");
            }
        } catch (IOException e) {
            log.accept("cannot delete expired files: " + e);
        }
    }

    @Override
    public void close() throws IOException {
        thread.shutdownNow();
        boolean ended = Uninterruptibles.awaitTerminationUninterruptibly(thread, Duration.ofSeconds(5));
        if (ended && download != null && download.isDone()) {
            try {
                Files.deleteIfExists(Futures.getDone(download).file());
            } catch (ExecutionException e) {
                log.accept("the base snapshot was not completed");
            }
        }
    }
}
