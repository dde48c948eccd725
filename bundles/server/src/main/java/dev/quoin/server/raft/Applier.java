package dev.quoin.server.raft;

import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.Snapshot;
import java.util.List;

/** Turns committed entries into state. One call at a time, in log order. */
public interface Applier {

    /** Applies all the entries, and completes the requests that wait for them. */
    void apply(List<Entry> entries) throws Exception;

    /** Replaces the state by a snapshot that a leader sent. */
    void restore(Snapshot snapshot) throws Exception;
}
