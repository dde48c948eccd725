package dev.quoin.server.snapshot;

import dev.quoin.api.backend.StateStore;
import dev.quoin.api.env.StoredBytes;
import java.io.IOException;

/** Refuses a leader's snapshot that the member would also refuse in its own directory. */
public interface SnapshotChecks {

    /**
     * Checks the v2 tree before Raft accepts the snapshot. The member's log is then unchanged, so it can start again as soon as
     * the cluster's v2 data has been deleted.
     *
     * @throws RefusedStateException if the member must stop; any other exception fails only the transfer
     */
    void checkTree(StoredBytes json) throws IOException;

    /** Checks the new store before it replaces the current one. */
    void checkStore(StateStore store) throws IOException;
}
