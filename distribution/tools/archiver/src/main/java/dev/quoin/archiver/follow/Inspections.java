package dev.quoin.archiver.follow;

import dev.quoin.api.env.Clock;
import dev.quoin.archiver.store.ArchiveFile;
import dev.quoin.archiver.store.ArchiveStore;
import dev.quoin.archiver.store.Catalog;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Notices when files are deleted under an archiver, and when another archiver takes over while this one is idle. One thread. */
final class Inspections {

    private static final long INTERVAL_NANOS = Duration.ofSeconds(10).toNanos();

    /** The log is not read during a listing, so a large archive is listed for at most this part of the time. */
    private static final int LISTING_PAUSE_FACTOR = 20;

    private final ArchiveStore store;
    private final ManifestWriter manifest;
    private final Clock clock;
    private long dueAt;
    private long listingDueAt;

    Inspections(ArchiveStore store, ManifestWriter manifest, Clock clock) {
        this.store = store;
        this.manifest = manifest;
        this.clock = clock;
        listingDueAt = clock.nanos();
        dueAt = listingDueAt + INTERVAL_NANOS;
    }

    /** Names the base, or a segment after it, if it has been deleted. A deleted manifest is written again. */
    Optional<String> lossIfDue(@Nullable ArchiveFile base) throws IOException {
        long began = clock.nanos();
        if (began - dueAt < 0) {
            return Optional.empty();
        }
        dueAt = began + INTERVAL_NANOS;
        if (!manifest.refresh(store)) {
            manifest.write(store, same -> same);
        }
        if (base == null || began - listingDueAt < 0) {
            return Optional.empty();
        }
        Catalog catalog = Catalog.read(store, file -> file.position().compareTo(base.position()) >= 0);
        listingDueAt = began + LISTING_PAUSE_FACTOR * (clock.nanos() - began);
        Optional<Catalog.Span> span = catalog.timeline(base.timeline()).spans().stream()
                .filter(any -> any.bases().contains(base))
                .findAny();
        return span.isEmpty()
                ? Optional.of(base.name() + " is missing")
                : span.filter(Catalog.Span::damaged).map(Catalog.Span::hole);
    }
}
