package dev.quoin.archiver.follow;

import dev.quoin.archiver.store.ArchiveFile;
import dev.quoin.archiver.store.ArchiveStore;
import java.io.IOException;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Deletes the small segments that a merged segment has replaced. No more segments are merged while a deletion fails. Thread-safe. */
final class MergedParts {
    private final Spool spool;
    private final boolean deletionEnabled;
    private final Failures.Retry retry;
    private final Queue<ArchiveFile> pending = new ConcurrentLinkedQueue<>();

    MergedParts(Spool spool, boolean deletionEnabled, Failures failures) {
        this.spool = spool;
        this.deletionEnabled = deletionEnabled;
        retry = failures.retry("cannot delete merged segments: ", Pruner.RETRY_FIRST, Pruner.RETRY_LONGEST);
    }

    boolean canDelete() {
        return deletionEnabled && !retry.failing();
    }

    /** Queues the deletion of the parts behind the spool's pending uploads, so that the merged segment is stored first. */
    void delete(List<ArchiveFile> parts) {
        spool.add(store -> pending.addAll(parts));
        spool.attempt(this::deletePending, retry);
    }

    void retryIfDue() {
        if (retry.failing() && retry.due()) {
            spool.attempt(this::deletePending, retry);
        }
    }

    /** Deletes the pending parts. If some were deleted and only a few failed, it gives those few up, and retention deletes them later. */
    private void deletePending(ArchiveStore store) throws IOException {
        int before = pending.size();
        try {
            Retention.deleteEach(store, List.copyOf(pending), pending::remove);
        } finally {
            if (pending.size() < before && pending.size() < Retention.FAILURES_IN_A_ROW_MAX) {
                pending.clear();
            }
        }
    }
}
