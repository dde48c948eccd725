package dev.quoin.archiver.follow;

import dev.quoin.api.env.Clock;
import dev.quoin.archiver.store.ArchiveFile;
import dev.quoin.archiver.store.ArchiveStore;
import dev.quoin.archiver.store.Catalog;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Notices when files are deleted under an archiver, and when another archiver takes over while this one is idle. Its methods are for
 * the archiver's thread, and its requests run in the spool.
 *
 * <p>A deleted base or segment is noticed within ten seconds, in a bucket within ten minutes, or within twenty times as
 * long as a listing takes. The archiver then logs the loss and takes a new base. A takeover is noticed within ten
 * seconds, or within a minute if the archiver has a backlog. It leaves no lock to clean up after a crash.
 */
final class Inspections {
    private static final Duration INTERVAL = Duration.ofSeconds(10);

    /** A bucket charges for each page of a listing. */
    private static final long BUCKET_LISTING_NANOS = Duration.ofMinutes(10).toNanos();

    /** No segment is stored during a listing, so a large archive is listed for at most this part of the time. */
    private static final int LISTING_PAUSE_FACTOR = 20;

    private final Spool spool;
    private final ManifestWriter manifest;
    private final Clock clock;
    private final Failures.Retry retry;
    private final AtomicReference<Optional<Loss>> found = new AtomicReference<>(Optional.empty());
    private long dueAt;
    private volatile long listingDueAt;

    private record Loss(ArchiveFile base, String description) {}

    Inspections(Spool spool, ManifestWriter manifest, Clock clock, Failures failures) {
        this.spool = spool;
        this.manifest = manifest;
        this.clock = clock;
        retry = failures.retry("", INTERVAL, Duration.ofMinutes(1));
        listingDueAt = clock.nanos();
        dueAt = listingDueAt + INTERVAL.toNanos();
    }

    void startIfDue(@Nullable ArchiveFile base) {
        if (clock.nanos() - dueAt >= 0 && retry.due()) {
            dueAt = clock.nanos() + INTERVAL.toNanos();
            spool.attempt(store -> inspect(store, base), retry);
        }
    }

    /** Names the base, or a segment after it, if the last inspection has found it deleted. */
    Optional<String> takeLoss(@Nullable ArchiveFile base) {
        return found.getAndSet(Optional.empty())
                .filter(loss -> loss.base().equals(base))
                .map(Loss::description);
    }

    private void inspect(ArchiveStore store, @Nullable ArchiveFile base) throws IOException {
        manifest.repair(store);
        long began = clock.nanos();
        if (base == null || began - listingDueAt < 0) {
            return;
        }
        Catalog catalog =
                Catalog.read(store, manifest.get(), file -> file.position().compareTo(base.position()) >= 0);
        listingDueAt = began
                + Math.max(store.isBucket() ? BUCKET_LISTING_NANOS : 0, LISTING_PAUSE_FACTOR * (clock.nanos() - began));
        Optional<Catalog.Span> span = catalog.timeline(base.timeline()).spans().stream()
                .filter(any -> any.bases().contains(base))
                .findAny();
        Optional<String> loss = span.isEmpty()
                ? Optional.of(base.name() + " is missing")
                : span.filter(Catalog.Span::damaged).map(Catalog.Span::hole);
        found.set(loss.map(description -> new Loss(base, description)));
    }
}
