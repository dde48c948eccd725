package dev.quoin.operator.restore;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The restores that have claimed one cluster, oldest first. See {@link RestoreHistory}. */
record RestoreIds(List<Entry> entries) {
    /** With IDs of 63 characters these take half of the 256 KiB that an object's annotations may have. */
    static final int ENTRIES_MAX = 1000;

    static final String SUCCEEDED = "succeeded";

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

    /** Where copies differ about a restore, a success counts, and otherwise the later copy. */
    static RestoreIds merge(List<RestoreIds> copies) {
        Map<String, Entry> byId = new LinkedHashMap<>();
        copies.stream()
                .flatMap(copy -> copy.entries().stream())
                .forEach(entry -> byId.merge(
                        entry.id(), entry, (known, next) -> known.state().equals(SUCCEEDED) ? known : next));
        return newest(List.copyOf(byId.values()));
    }

    private static RestoreIds newest(List<Entry> all) {
        return new RestoreIds(all.subList(Math.max(0, all.size() - ENTRIES_MAX), all.size()));
    }

    String annotation() {
        return entries.stream()
                .map(entry -> entry.id() + ":" + entry.backup() + ":" + entry.state())
                .collect(Collectors.joining(","));
    }

    /**
     * Returns whether this restore has succeeded before. One that still has its claim may go on, also with another backup.
     *
     * @throws IOException if its ID is used up, and the cluster did not get this backup by it, or it has no ID of its own
     */
    boolean haveRun(RestoreSpec spec, String claimedBy) throws IOException {
        Optional<Entry> found = find(spec);
        if (found.isEmpty() || found.get().state().equals(claimedBy)) {
            return false;
        }
        boolean succeeded = found.get().state().equals(SUCCEEDED);
        // A person may mean to restore the same path again, and must not take this for a success.
        if (RestoreSpec.isDerived(spec.id())) {
            throw new IOException("a restore with this name and backup "
                    + (succeeded ? "has already run" : "was rolled back or replaced by another")
                    + ", so nothing was changed; to restore now, set spec.id");
        }
        if (succeeded && found.get().backup().equals(spec.backupDigest())) {
            return true;
        }
        throw new IOException("spec.id: the restore " + spec.id()
                + (succeeded ? " has already run with another backup" : " was rolled back or replaced by another")
                + "; to restore now, give a new id");
    }

    boolean wasClaimedBy(String uid) {
        return entries.stream().anyMatch(entry -> entry.state().equals(uid));
    }

    Optional<Entry> find(RestoreSpec spec) {
        return entries.stream().filter(entry -> entry.id().equals(spec.id())).findFirst();
    }

    RestoreIds claimedBy(RestoreSpec spec, String uid) {
        List<Entry> next = new ArrayList<>(entries);
        next.removeIf(entry -> entry.id().equals(spec.id()));
        next.add(new Entry(spec.id(), spec.backupDigest(), uid));
        return newest(next);
    }

    RestoreIds releasedBy(String uid) {
        return new RestoreIds(entries.stream()
                .map(entry -> entry.state().equals(uid) ? new Entry(entry.id(), entry.backup(), SUCCEEDED) : entry)
                .toList());
    }
}
