package dev.quoin.server.bootstrap;

import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.env.StoredBytes;
import dev.quoin.api.raft.ConfChangeSingle;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.EntryType;
import dev.quoin.api.raft.Rafts;
import dev.quoin.api.raft.SnapshotMetadata;
import dev.quoin.api.snapshot.StoredSnapshot;
import dev.quoin.api.v2store.V2Stores;
import dev.quoin.server.apply.ConsistentIndex;
import dev.quoin.server.membership.Membership;
import dev.quoin.server.membership.StoredMembership;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Starts a member from a snapshot that has no v2 tree, as etcd 3.8 makes them. The tree and Raft's configuration are those of the store, which
 * may be ahead of the snapshot. The replay then refuses the changes of membership that the store has applied, because they are in force already.
 */
final class MissingTree {
    private MissingTree() {}

    static boolean isMissing(Optional<StoredSnapshot> snapshot) throws IOException {
        return snapshot.isPresent() && StoredMembership.lacksTree(snapshot.get().data());
    }

    /** Returns the snapshot with the store's membership if it lacks a tree, and otherwise unchanged. */
    static Optional<StoredSnapshot> supplied(Optional<StoredSnapshot> snapshot, StateStore store, V2Stores trees)
            throws IOException {
        if (!isMissing(snapshot)) {
            return snapshot;
        }
        StoredSnapshot found = snapshot.orElseThrow();
        try (BackendSnapshot pinned = store.pin()) {
            StoredMembership stored = StoredMembership.read(pinned);
            return Optional.of(new StoredSnapshot(
                    new SnapshotMetadata(stored.confState(), found.index(), found.term()),
                    StoredBytes.of(stored.fill(trees.create()).save())));
        }
    }

    /**
     * Makes the replay refuse the additions that were refused when they were first applied. Their reason may be gone, such as another member
     * with the same URL. The store does not know their IDs, which are therefore listed as removed.
     */
    static void refuseAgain(Booted booted, Rafts rafts) throws IOException {
        long applied = ConsistentIndex.read(booted.store());
        Membership membership = new Membership(booted::tree);
        List<Long> unknown = new ArrayList<>();
        for (Entry entry : booted.entries()) {
            if (entry.type() != EntryType.CONF_CHANGE) {
                continue;
            }
            for (ConfChangeSingle change : rafts.confChange(entry).changes()) {
                if (entry.index() > applied) {
                    unknown.removeIf(id -> id == change.nodeId());
                } else if (membership.member(change.nodeId()) == null) {
                    unknown.add(change.nodeId());
                }
            }
        }
        new StoredMembership(List.of(), unknown, "").writeTo(booted.tree());
    }
}
