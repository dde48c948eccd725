package dev.quoin.operator.restore;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The restores with a {@code spec.id} that have claimed one cluster, oldest first. The cluster keeps them in an annotation. */
record RestoreIds(List<Entry> entries) {
    /** With IDs of 63 characters these take half of the 256 KiB that an object's annotations may have. */
    static final int ENTRIES_MAX = 1000;

    private static final String SUCCEEDED = "succeeded";

    /**
     * One restore.
     *
     * @param backup its {@link RestoreSpec#backupDigest}
     * @param state {@link #SUCCEEDED}, or else the UID with which it claimed the cluster
     */
    record Entry(String id, String backup, String state) {}

    static RestoreIds parse(String annotation) {
        return new RestoreIds(Stream.of(annotation.split(",", -1))
                .map(entry -> entry.split(":", -1))
                .filter(fields -> fields.length == 3)
                .map(fields -> new Entry(fields[0], fields[1], fields[2]))
                .toList());
    }

    String annotation() {
        return entries.stream()
                .map(entry -> entry.id() + ":" + entry.backup() + ":" + entry.state())
                .collect(Collectors.joining(","));
    }

    /**
     * Returns whether this restore has succeeded before. One that still has its claim may go on, also with another backup.
     *
     * @throws IOException if its ID is used up, and the cluster did not get this backup by it
     */
    boolean haveRun(RestoreSpec spec, String claimedBy) throws IOException {
        Optional<Entry> found =
                entries.stream().filter(entry -> entry.id().equals(spec.id())).findFirst();
        if (found.isEmpty() || found.get().state().equals(claimedBy)) {
            return false;
        }
        boolean succeeded = found.get().state().equals(SUCCEEDED);
        if (succeeded && found.get().backup().equals(spec.backupDigest())) {
            return true;
        }
        throw new IOException("spec.id: the restore " + spec.id()
                + (succeeded ? " has already run with another backup" : " was rolled back or replaced by another")
                + "; to restore now, give a new id");
    }

    RestoreIds claimedBy(RestoreSpec spec, String uid) {
        List<Entry> next = new ArrayList<>(entries);
        next.removeIf(entry -> entry.id().equals(spec.id()));
        next.add(new Entry(spec.id(), spec.backupDigest(), uid));
        return new RestoreIds(next.subList(Math.max(0, next.size() - ENTRIES_MAX), next.size()));
    }

    RestoreIds releasedBy(String uid) {
        return new RestoreIds(entries.stream()
                .map(entry -> entry.state().equals(uid) ? new Entry(entry.id(), entry.backup(), SUCCEEDED) : entry)
                .toList());
    }
}
