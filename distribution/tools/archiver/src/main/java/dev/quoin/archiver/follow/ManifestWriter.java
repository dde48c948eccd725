package dev.quoin.archiver.follow;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.archiver.store.ArchiveStore;
import dev.quoin.archiver.store.ConflictException;
import dev.quoin.archiver.store.Manifest;
import dev.quoin.archiver.store.ManifestFiles;
import dev.quoin.archiver.store.RefusedException;
import dev.quoin.archiver.store.Writer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;

/**
 * Serializes the changes of a manifest. A change that cannot be stored is not made. Any thread.
 *
 * <p>In a bucket each manifest is a new file with the next number, which only one writer can create. So once another archiver has
 * called {@link #takeOver}, no write of this one succeeds.
 */
final class ManifestWriter {
    private volatile LongSupplier uptime = () -> 0;
    private volatile Manifest manifest;
    private final boolean upgraded;
    private String version;
    private long number;

    ManifestWriter(ManifestFiles.Stored stored) {
        manifest = stored.manifest();
        upgraded = stored.upgraded();
        version = stored.version();
        number = stored.number();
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
    synchronized void takeOver(ArchiveStore store, Consumer<String> log) throws IOException {
        Manifest next = manifest.withNumbered(true)
                .withWriter(manifest.writer().successor(UUID.randomUUID().toString()));
        boolean announced = upgraded
                || upgrade(store, manifest.numbered() ? manifest : next).isEmpty();
        store(store, next);
        if (!announced) {
            // The bucket has just accepted a new file, so a second failure is taken as its refusal to overwrite.
            upgrade(store, next)
                    .ifPresent(refusal ->
                            log.accept("warning: cannot mark " + Manifest.NAME + " as format 4: " + refusal.getMessage()
                                    + "; going on, but do not use a release without that format on this archive"));
        }
    }

    /** Writes the file that makes earlier releases refuse the archive. Returns the failure if an existing one was not replaced. */
    private Optional<IOException> upgrade(ArchiveStore store, Manifest content) throws IOException {
        try {
            version = put(store, Manifest.NAME, content, version);
            return Optional.empty();
        } catch (IOException e) {
            if (e instanceof ConflictException || version.equals(ArchiveStore.NO_VERSION)) {
                throw e;
            }
            return Optional.of(e);
        }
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
        if (!store.isBucket()) {
            return ManifestFiles.text(store, Manifest.NAME).isPresent();
        }
        if (isUnchanged(store)) {
            return true;
        }
        ManifestFiles.Stored stored = ManifestFiles.read(store).orElse(null);
        if (stored == null) {
            version = ArchiveStore.NO_VERSION;
            number = 0;
            return false;
        }
        Writer found = stored.manifest().writer();
        boolean earlier = stored.manifest().archive().equals(manifest.archive())
                && found.number() < manifest.writer().number();
        if (!earlier && !found.id().equals(manifest.writer().id())) {
            throw new RefusedException(
                    "another archiver has taken over the archive; run only one, or give each a path of its own");
        }
        // Anything else is an older manifest that stands in for a deleted or damaged one.
        boolean current = !earlier && (!manifest.numbered() || stored.number() > number);
        if (current) {
            manifest = stored.manifest();
        }
        version = stored.version();
        number = stored.number();
        return current;
    }

    /** As {@link #refresh}, and writes the manifest's files again if they have been deleted. */
    synchronized void repair(ArchiveStore store) throws IOException {
        if (!refresh(store)) {
            write(store, same -> same);
        }
        if (store.isBucket() && ManifestFiles.text(store, Manifest.NAME).isEmpty()) {
            version = put(store, Manifest.NAME, manifest, ArchiveStore.NO_VERSION);
        }
    }

    /** Proves without a listing that no later manifest exists. Manifests are deleted oldest first, so the order of the reads matters. */
    private boolean isUnchanged(ArchiveStore store) throws IOException {
        return number > 0
                && ManifestFiles.text(store, ManifestFiles.name(number + 1)).isEmpty()
                && isStillStored(store);
    }

    private boolean isStillStored(ArchiveStore store) throws IOException {
        return number > 0 && find(store, ManifestFiles.name(number), manifest).isPresent();
    }

    private void store(ArchiveStore store, Manifest next) throws IOException {
        if (!store.isBucket() || !next.numbered()) {
            Manifest inPlace = next.withNumbered(false);
            version = put(store, Manifest.NAME, inPlace, version);
            manifest = inPlace;
            return;
        }
        String name = ManifestFiles.name(number + 1);
        // A bucket may ignore the condition, or refuse an existing name with another error than a conflict.
        if (!isUnchanged(store) && ManifestFiles.highest(store) != number) {
            throw new ConflictException(name);
        }
        put(store, name, next, ArchiveStore.NO_VERSION);
        // If this process was paused, the name may have been free because a successor's manifest had already expired.
        if (!isStillStored(store) && ManifestFiles.highest(store) > number + 1) {
            throw new ConflictException(name);
        }
        number++;
        manifest = next;
    }

    /** Stores a file if it has the expected version, and returns its new version. */
    private static String put(ArchiveStore store, String name, Manifest content, String expected) throws IOException {
        try {
            return store.replace(name, content.encode(), expected);
        } catch (ConflictException e) {
            if (expected.equals(ManifestFiles.text(store, name)
                    .map(ManifestFiles.Text::version)
                    .orElse(ArchiveStore.NO_VERSION))) {
                // The condition holds, so this store cannot evaluate conditions.
                store.put(name, new ByteArrayInputStream(content.encode()));
            }
            return find(store, name, content).orElseThrow(() -> e).version();
        }
    }

    private static Optional<ManifestFiles.Text> find(ArchiveStore store, String name, Manifest content)
            throws IOException {
        return ManifestFiles.text(store, name).filter(text -> text.json().equals(new String(content.encode(), UTF_8)));
    }
}
