package dev.quoin.operator.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.archiver.store.ArchiveStore;
import dev.quoin.operator.storage.BackupSeries;
import dev.quoin.operator.storage.BackupSeries.File;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The backups at one path that are held, because each was the last before the cluster's ID changed or its revision fell.
 *
 * <p>The evidence is in the store, as records that the operator's {@code FORMAT.md} describes. Those of holds are never
 * changed or deleted, so the state of a Kubernetes object can add a hold or end an alert, but cannot end a hold.
 */
final class Holds {
    private static final String HELD = ".held";
    private static final String ACCEPTED = ".accepted";
    private static final String COPY = ".copy";
    private static final String WRITER = ".by-";
    private static final byte[] RECORD =
            "A record of etcd-operator. See \"Held backups\" in kubernetes-backup.md.\n".getBytes(UTF_8);

    /** The status names no more. All are held. */
    private static final int SHOWN_MAX = 16;

    /**
     * What the status shows.
     *
     * @param paths first those that nobody has accepted, each kind with the highest revision first
     * @param unaccepted how many nobody has accepted
     */
    record Summary(List<String> paths, long unaccepted) {
        boolean alert() {
            return unaccepted > 0;
        }

        @Nullable
        String warning() {
            return !alert()
                    ? null
                    : "the cluster may lack the data of the backup " + paths.get(0)
                            + ", because its revision is lower or its ID has changed; that file is held."
                            + " Restore it, or see \"Held backups\" in kubernetes-backup.md";
        }
    }

    /** The cluster with this ID gave the backups after the time. */
    private record Cluster(String id, File after) {
        boolean follows(File file) {
            return File.BY_TIME.compare(file, after) <= 0;
        }
    }

    private final ArchiveStore store;
    private final BackupSpec spec;
    private final BackupSeries series;
    private final BackupStatus status;

    /** A single and a periodic backup may have the same path, and each has to notice a change of the cluster. */
    private final String clusterSuffix;

    private final Set<String> names = new HashSet<>();
    private @Nullable IOException listingFailure;

    Holds(ArchiveStore store, BackupSpec spec, BackupStatus status) {
        this.store = store;
        this.spec = spec;
        this.series = new BackupSeries(spec.location().key());
        this.status = status;
        this.clusterSuffix = spec.periodic() ? ".cluster-" : ".single.cluster-";
    }

    /** Lists the store, for which the status stands in if that fails. Records the holds that only the status has. */
    void read() throws IOException {
        List<File> shown =
                inSeries(Stream.<List<String>>ofNullable(status.held()).flatMap(List::stream));
        try {
            names.addAll(store.list(series.prefix()));
        } catch (IOException e) {
            listingFailure = e;
            inSeries(Stream.ofNullable(status.path())).forEach(file -> names.add(file.name()));
            shown.forEach(file -> names.add(file.name()));
            inSeries(Stream.<List<String>>ofNullable(status.held())
                            .flatMap(List::stream)
                            .skip(status.unaccepted()))
                    .forEach(file -> names.add(file.name() + ACCEPTED));
        }
        for (File file : shown) {
            if (names.contains(file.name())
                    && (listingFailure != null || status.hold().isEmpty())) {
                hold(file.name());
            }
        }
    }

    /** Holds the last backups of the histories that a new periodic backup does not continue. Call it before the upload. */
    void holdEarlierHistories(String key, SnapshotSource.Taken taken, Instant time) throws IOException {
        List<File> last = inSeries(Stream.ofNullable(status.path()));
        long revision = taken.snapshot().revision();
        List<File> files = others(key);
        boolean otherCluster = isAnother(taken.clusterId());
        // After a correction of the clock, the last backup is not the one with the latest time.
        for (File file : Stream.concat(files.stream().limit(1), last.stream()).toList()) {
            if (files.contains(file) && (otherCluster || file.revision() > revision)) {
                hold(file.name());
            }
        }
        Optional<File> highest = files.stream().max(File.BY_REVISION).filter(file -> file.revision() > revision);
        if (highest.isPresent()) {
            hold(highest.get().name());
        }
        if (spec.maxBackups() > 0) {
            holdBeforeRecordedChanges(time);
        }
    }

    /** A change of the cluster that was recorded without a listing has no hold yet. */
    private void holdBeforeRecordedChanges(Instant now) throws IOException {
        // The hold of a file that a person has deleted does not pass to the file before it.
        List<File> files = periodic(names.stream()
                .map(name -> name.endsWith(HELD) ? name.substring(0, name.length() - HELD.length()) : name));
        List<Cluster> clusters = clusters();
        for (Cluster cluster : clusters.subList(0, Math.max(0, clusters.size() - 1))) {
            Optional<File> last = files.stream().filter(cluster::follows).findFirst();
            if (last.isPresent() && !cluster.after().isAfter(now)) {
                write(last.get().name() + HELD);
            }
        }
    }

    /** Throws if the listing has failed for another reason than a lack of the right to list. */
    void requireListing() throws IOException {
        if (listingFailure != null && !store.isDenial(listingFailure)) {
            throw listingFailure;
        }
    }

    /** Whether the last backup is known to be of another cluster. */
    boolean isAnother(String clusterId) {
        String last = clusters().stream().findFirst().map(Cluster::id).orElse(status.clusterID());
        return last != null && !last.equals(clusterId);
    }

    void hold(String name) throws IOException {
        names.add(name);
        write(name + HELD);
    }

    /** Records that a file is not one of a periodic backup, whatever its name says. */
    void recordCopy(String name) throws IOException {
        write(name + COPY);
    }

    /** The name of the record that a periodic backup's file was written by an operator. */
    static String writerRecord(String name, String operator) {
        return name + WRITER + operator;
    }

    /** Call it before the upload. */
    void recordWriter(String name, String operator) throws IOException {
        write(writerRecord(name, operator));
    }

    /** Whether the listing has a file of this name that the operator did not write. */
    boolean isForeign(String name, String operator) {
        return listed() && names.contains(name) && !names.contains(writerRecord(name, operator));
    }

    /** Records the cluster that gives the backups after a time, unless it is known. Call it after the holds. */
    void recordCluster(String clusterId, Instant after) throws IOException {
        Optional<File> previous = clusters().stream().findFirst().map(Cluster::after);
        boolean statusKnows = status.clusterID() != null
                && !inSeries(Stream.ofNullable(status.path())).isEmpty();
        if (isAnother(clusterId) || (listed() ? previous.isEmpty() : spec.periodic() && !statusKnows)) {
            // The number keeps the records in order after a correction of the clock.
            long number = previous.map(it -> it.revision() + (it.isAfter(after.minusSeconds(1)) ? 1 : 0))
                    .orElse(0L);
            try {
                write(series.name(number, after) + clusterSuffix + clusterId);
            } catch (IOException e) {
                // The credentials of a single backup may allow no name but its own.
                if (!store.isDenial(e)) {
                    throw e;
                }
            }
        }
    }

    /**
     * Records the holds that a person has accepted, by a restore or by {@code acceptCluster}, and returns all.
     *
     * @param restoredAt when the cluster was last restored
     */
    Summary summarize(@Nullable String clusterId, long revision, Instant restoredAt) throws IOException {
        List<Cluster> clusters = clusters();
        // The time of a single backup's copy is not that of its data, so the record of its cluster has to tell.
        boolean accepted = Long.toHexString(spec.acceptedCluster()).equals(clusterId)
                || (!spec.periodic()
                        && clusters.size() > 1
                        && !clusters.get(1).after().isAfter(restoredAt));
        List<File> held = series.newestFirst(names).stream()
                .filter(file -> names.contains(file.name() + HELD))
                .toList();
        for (File file : held) {
            // acceptCluster speaks of a change of the ID, and not of data that the accepted cluster loses later.
            boolean ofEarlierCluster = (clusters.size() > 1 || file.revision() <= revision)
                    && clusters.stream().limit(1).allMatch(it -> it.id().equals(clusterId) && it.follows(file));
            if (!file.isAfter(restoredAt) || (accepted && ofEarlierCluster)) {
                write(file.name() + ACCEPTED);
            }
        }
        return new Summary(
                held.stream()
                        .sorted(Comparator.comparing(this::isAccepted).thenComparing(File.BY_REVISION.reversed()))
                        .limit(SHOWN_MAX)
                        .map(file -> spec.location().path(file.name()))
                        .toList(),
                held.stream().filter(file -> !isAccepted(file)).count());
    }

    /** The operator's own files that retention sees, newest first. The new backup stays even if others have later times. */
    List<File> unheld(String key, String operator) throws IOException {
        if (listingFailure != null) {
            throw listingFailure;
        }
        return others(key).stream()
                .filter(file -> !names.contains(file.name() + HELD) && !isForeign(file.name(), operator))
                .toList();
    }

    boolean listed() {
        return listingFailure == null;
    }

    private boolean isAccepted(File file) {
        return names.contains(file.name() + ACCEPTED);
    }

    private List<File> others(String key) {
        return periodic(names.stream().filter(name -> !name.equals(key)));
    }

    /** Newest first, without the copies that a single backup has made. */
    private List<File> periodic(Stream<String> candidates) {
        return series.newestFirst(
                candidates.filter(name -> !names.contains(name + COPY)).toList());
    }

    /** Newest first, without the records that only repeat the one before. */
    private List<Cluster> clusters() {
        List<Cluster> changes = new ArrayList<>();
        names.stream()
                .filter(name -> name.contains(clusterSuffix))
                .flatMap(name -> series.parse(name.substring(0, name.lastIndexOf(clusterSuffix))).stream()
                        .map(it -> new Cluster(name.substring(it.name().length() + clusterSuffix.length()), it)))
                .sorted(Comparator.comparing(Cluster::after, File.BY_REVISION))
                .forEachOrdered(cluster -> {
                    if (changes.isEmpty() || !changes.get(0).id().equals(cluster.id())) {
                        changes.add(0, cluster);
                    }
                });
        return changes;
    }

    private List<File> inSeries(Stream<String> paths) {
        String bucket = spec.location().path("");
        return series.newestFirst(paths.filter(path -> path.startsWith(bucket))
                .map(path -> path.substring(bucket.length()))
                .toList());
    }

    private void write(String record) throws IOException {
        if (!names.contains(record)) {
            store.put(record, new ByteArrayInputStream(RECORD));
            names.add(record);
        }
    }
}
