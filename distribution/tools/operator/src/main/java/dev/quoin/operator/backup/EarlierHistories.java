package dev.quoin.operator.backup;

import dev.quoin.operator.model.EtcdCluster;
import dev.quoin.operator.storage.BackupSeries;
import dev.quoin.operator.storage.BackupSeries.File;
import dev.quoin.operator.storage.Location;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Chooses the backups that are held, because the cluster may lack their data. Each is the last one before the cluster's ID
 * changed or its revision fell. It stays held when the new history passes its revision, until a person restores the cluster,
 * accepts it, or removes the file.
 *
 * @param previous the status before the new backup
 * @param clusterId that of the new backup, in hexadecimal
 * @param settledAt when a person last chose the cluster's history; the backups until then are held only for a higher revision
 */
record EarlierHistories(Location location, BackupStatus previous, String clusterId, Instant settledAt) {
    /** Of more histories, the oldest are held, and the one with the highest revision. */
    static final int HELD_MAX = 16;

    /** Returns the held ones among the files that were there before a backup of this revision, highest revision first. */
    List<File> held(List<File> newestFirst, long revision) {
        Set<String> paths = new HashSet<>(Objects.requireNonNullElse(previous.held(), List.of()));
        if (previous.clusterID() != null && !previous.clusterID().equals(clusterId)) {
            paths.add(previous.path());
        }
        List<File> unsettled = newestFirst.stream()
                .filter(file -> paths.contains(location.path(file.name())) && file.isAfter(settledAt))
                .toList();
        Set<File> held = new HashSet<>(unsettled.subList(Math.max(0, unsettled.size() - HELD_MAX), unsettled.size()));
        Optional<File> highest = newestFirst.stream().max(File.BY_REVISION);
        highest.filter(file -> file.revision() > revision).ifPresent(held::add);
        // The highest file may be of a still earlier history.
        newestFirst.stream()
                .findFirst()
                .filter(file -> file.revision() > revision && held.size() < HELD_MAX)
                .ifPresent(held::add);
        return held.stream().sorted(File.BY_REVISION.reversed()).toList();
    }

    /** The files that the status names, newest first. They stand in for the listing of a store that refuses one. */
    List<File> known() {
        BackupSeries series = new BackupSeries(location.key());
        String bucket = location.path("");
        return Stream.concat(
                        Stream.ofNullable(previous.path()),
                        Stream.ofNullable(previous.held()).flatMap(List::stream))
                .filter(path -> path.startsWith(bucket))
                .flatMap(path -> series.parse(path.substring(bucket.length())).stream())
                .sorted(Comparator.comparing(File::time).reversed())
                .toList();
    }

    /** Returns when a restore last gave an EtcdCluster the history that now has this ID, or else the epoch. */
    static Instant restoredAt(List<EtcdCluster> clusters, String clusterId) {
        for (EtcdCluster cluster : clusters) {
            List<String> ids =
                    cluster.getStatus() == null ? null : cluster.getStatus().clusterIDs();
            Map<String, String> annotations = cluster.getMetadata().getAnnotations();
            if (ids != null && ids.contains(clusterId) && annotations != null) {
                try {
                    return Instant.parse(annotations.getOrDefault(EtcdCluster.RESTORED_AT_ANNOTATION, ""));
                } catch (DateTimeParseException neverRestored) {
                    return Instant.EPOCH;
                }
            }
        }
        return Instant.EPOCH;
    }

    static String warning(List<String> held) {
        return "the cluster may lack the data of the backup " + held.get(0)
                + ", because its revision is lower or its ID has changed; that file is kept."
                + " Restore it, or move away the earlier backups if they are not needed";
    }
}
