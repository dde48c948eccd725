package dev.quoin.archiver.follow;

import dev.quoin.archiver.store.ArchiveStore;
import dev.quoin.archiver.store.ConflictException;
import dev.quoin.archiver.store.Manifest;
import dev.quoin.archiver.store.RefusedException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Optional;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;

/**
 * Serializes the changes of a manifest. A change that cannot be stored is not made. Any thread.
 *
 * <p>In a bucket each write is conditional on the version before it. So once another archiver has called {@link #takeOver}, no
 * write of this one succeeds.
 */
final class ManifestWriter {

    private volatile LongSupplier uptime = () -> 0;
    private volatile Manifest manifest;
    private String version;

    ManifestWriter(Manifest.Stored stored) {
        manifest = stored.manifest();
        version = stored.version();
    }

    Manifest get() {
        return manifest;
    }

    void countUptime(LongSupplier millis) {
        uptime = millis;
    }

    /** The archive's uptime now, in milliseconds. */
    long uptime() {
        return Math.max(manifest.uptime(), uptime.getAsLong());
    }

    /** Makes this the only archiver of a bucket. Fails if the manifest has changed since it was read. */
    synchronized void takeOver(ArchiveStore store) throws IOException {
        store(
                store,
                manifest.withWriter(
                        manifest.writer().successor(UUID.randomUUID().toString())));
    }

    /** Throws {@link RefusedException} if another archiver has taken over. */
    synchronized void write(ArchiveStore store, UnaryOperator<Manifest> change) throws IOException {
        try {
            store(store, change.apply(manifest).withUptime(uptime()));
        } catch (ConflictException e) {
            // A write whose response was lost has the same effect, and so has 'quoin archive expire'.
            refresh(store);
            store(store, change.apply(manifest).withUptime(uptime()));
        }
    }

    /** Reads the manifest again, and returns whether it exists. Throws {@link RefusedException} if another archiver has taken over. */
    synchronized boolean refresh(ArchiveStore store) throws IOException {
        Manifest.Stored stored = Manifest.readVersioned(store).orElse(null);
        if (stored == null) {
            version = ArchiveStore.NO_VERSION;
        } else if (store.isBucket()) {
            if (!stored.manifest().writer().id().equals(manifest.writer().id())) {
                throw new RefusedException(
                        "another archiver has taken over the archive; run only one, or give each a path of its own");
            }
            manifest = stored.manifest();
            version = stored.version();
        }
        return stored != null;
    }

    private void store(ArchiveStore store, Manifest next) throws IOException {
        try {
            version = store.replace(Manifest.NAME, next.encode(), version);
        } catch (ConflictException e) {
            if (!version.equals(versionIn(store))) {
                throw e;
            }
            // The condition holds, so this store cannot evaluate conditions.
            store.put(Manifest.NAME, new ByteArrayInputStream(next.encode()));
            Optional<Manifest.Stored> stored = Manifest.readVersioned(store);
            version = stored.filter(it -> it.manifest().equals(next))
                    .orElseThrow(() -> e)
                    .version();
        }
        manifest = next;
    }

    private static String versionIn(ArchiveStore store) throws IOException {
        return Manifest.readVersioned(store).map(Manifest.Stored::version).orElse(ArchiveStore.NO_VERSION);
    }
}
