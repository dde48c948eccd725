package dev.quoin.server.raft;

import dev.quoin.api.raft.Snapshot;
import java.io.IOException;

/** Stores the snapshots that the leader sends. Called on the log's thread. */
@FunctionalInterface
public interface SnapshotStorage {

    /** Makes a snapshot's file durable; its database is durable already. */
    void save(Snapshot snapshot) throws IOException;
}
