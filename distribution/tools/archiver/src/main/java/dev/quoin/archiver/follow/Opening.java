package dev.quoin.archiver.follow;

import dev.quoin.archiver.store.ArchiveStore;
import dev.quoin.archiver.store.Catalog;
import dev.quoin.archiver.store.Manifest;
import dev.quoin.archiver.store.ManifestFiles;
import dev.quoin.archiver.store.RefusedException;
import dev.quoin.archiver.store.Timeline;
import dev.quoin.rpc.archive.ReadLogRequest;
import dev.quoin.rpc.archive.ReadLogResponse;
import java.io.IOException;
import java.util.function.Consumer;

/**
 * An archive that this archiver may write to.
 *
 * @param position the last entry that a member had applied
 */
record Opening(ManifestWriter manifest, Catalog catalog, Owner owner, ReadLogResponse position) {

    /** An archiver that is refused does not take over a bucket, and so leaves the running one alone. */
    static Opening of(ArchiveStore store, LogSource source, Archiver.Settings settings, Consumer<String> log)
            throws IOException {
        ManifestFiles.Stored stored = ManifestFiles.read(store).orElse(null);
        if (stored == null) {
            Catalog.read(store).requireContinuable();
        } else {
            requireKey(!stored.manifest().writer().key().isEmpty(), settings);
        }
        ReadLogResponse position = source.position();
        if (stored == null) {
            Timeline first = Timeline.of(1, "", position.getHeader().getClusterId());
            stored = new ManifestFiles.Stored(Manifest.of(Manifest.newArchive(), first));
        }
        Timeline timeline = stored.manifest().current();
        requireCluster(Owner.clusterOf(timeline), position, source, settings);
        ManifestWriter manifest = new ManifestWriter(stored);
        if (store.isBucket()) {
            // Before the listing, which must have every file that the archiver before has recorded.
            manifest.takeOver(store, log);
        }
        Catalog catalog = Catalog.read(store);
        catalog.requireContinuable();
        catalog.foreignWarning().ifPresent(log);
        requireKey(!catalog.keys().isEmpty(), settings);
        // A manifest that has changed since has a later archiver's number.
        manifest.refresh(store);
        Owner owner = new Owner(
                stored.manifest().archive(),
                timeline.number(),
                Owner.clusterOf(timeline),
                catalog.writer(),
                settings.key());
        return new Opening(manifest, catalog, owner, position);
    }

    private static void requireKey(boolean encrypted, Archiver.Settings settings) throws RefusedException {
        if (encrypted && settings.key() == null) {
            throw new RefusedException("the archive is encrypted, and the archiver has no public key; give it one, or"
                    + " use a new directory for an archive in the clear");
        }
    }

    /**
     * For an archiver that has found the expected cluster at its endpoints. It also accepts a restored cluster that has taken that
     * one's place. An archiver that is starting does not, since its endpoints or its archive may be mistyped.
     */
    static void requireSuccessor(long expected, ReadLogResponse response, LogSource source, Archiver.Settings settings)
            throws IOException {
        long cluster = response.getHeader().getClusterId();
        if (cluster == expected || cluster == settings.acceptedCluster()) {
            return;
        }
        String other = source.endpoint();
        if (source.changeTo(member -> LogSource.read(member, ReadLogRequest.getDefaultInstance())
                        .getHeader()
                        .getClusterId()
                == expected)) {
            throw new IOException(other + " is in another cluster; remove it from the archiver's endpoints");
        }
        if (!Continuity.beganAbove(0, source, response)) {
            requireCluster(expected, response, source, settings);
        }
    }

    private static void requireCluster(
            long expected, ReadLogResponse response, LogSource source, Archiver.Settings settings)
            throws RefusedException {
        long cluster = response.getHeader().getClusterId();
        if (cluster != expected && cluster != settings.acceptedCluster()) {
            throw new RefusedException("the archive is of cluster " + Long.toHexString(expected) + ", but "
                    + source.endpoint() + " is in cluster " + Long.toHexString(cluster)
                    + "; give each cluster a directory of its own, or if it was restored from the first, run"
                    + " 'quoin archive run' with --accept-cluster=" + Long.toHexString(cluster));
        }
    }
}
