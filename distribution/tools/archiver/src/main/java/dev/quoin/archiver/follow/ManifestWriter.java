package dev.quoin.archiver.follow;

import dev.quoin.archiver.store.ArchiveStore;
import dev.quoin.archiver.store.Manifest;
import java.io.IOException;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;

/** Serializes the changes of a manifest. A change that cannot be stored is not made. Any thread. */
final class ManifestWriter {

    private final LongSupplier uptime;
    private volatile Manifest manifest;

    ManifestWriter(Manifest manifest, LongSupplier uptime) {
        this.manifest = manifest;
        this.uptime = uptime;
    }

    Manifest get() {
        return manifest;
    }

    /** The archive's uptime now, in milliseconds. */
    long uptime() {
        return uptime.getAsLong();
    }

    /** Writes only if the change makes a difference. */
    synchronized void update(ArchiveStore store, UnaryOperator<Manifest> change) throws IOException {
        if (!change.apply(manifest).equals(manifest)) {
            write(store, change);
        }
    }

    synchronized void write(ArchiveStore store, UnaryOperator<Manifest> change) throws IOException {
        Manifest next = change.apply(manifest).withUptime(uptime());
        next.write(store);
        manifest = next;
    }
}
