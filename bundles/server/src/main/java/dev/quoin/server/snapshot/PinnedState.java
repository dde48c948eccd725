package dev.quoin.server.snapshot;

import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.env.ByteSource;
import dev.quoin.api.mvcc.IndexImage;
import dev.quoin.api.raft.SnapshotMetadata;

/**
 * The whole state at one applied index.
 *
 * @param point that index
 * @param tree the v2 tree as JSON
 * @param pinned the store, whose consistent index is that index; the owner closes it
 * @param index the key index of that store
 */
public record PinnedState(SnapshotMetadata point, ByteSource tree, BackendSnapshot pinned, IndexImage index) {}
