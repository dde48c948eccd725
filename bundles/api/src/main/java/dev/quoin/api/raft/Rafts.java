package dev.quoin.api.raft;

import java.util.List;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * The service that creates {@link Raft} state machines and encodes configuration changes. It is stateless and
 * thread-safe.
 */
@ConsumerType
public interface Rafts {

    /**
     * Creates a state machine from a member's persisted state. Pass {@link RaftStart#EMPTY} for a member that joins a
     * running cluster.
     *
     * @throws IllegalArgumentException if the parts of {@code start} contradict each other
     */
    Raft start(RaftConfig config, RaftStart start, SnapshotSource snapshots);

    /**
     * Creates the state machine of an initial member of a new cluster. As in etcd, its log starts with one committed
     * ADD_NODE entry in term 1 for each peer. The first {@link Ready} lists these entries both to be persisted and to
     * be applied.
     *
     * @param peers all initial members, in the same order on every member
     */
    Raft bootstrap(RaftConfig config, List<BootstrapPeer> peers, SnapshotSource snapshots);

    /**
     * Decodes an entry of type {@link EntryType#CONF_CHANGE} or {@link EntryType#CONF_CHANGE_V2}.
     *
     * @throws IllegalArgumentException if the entry is of another type or its data is malformed
     */
    ConfChange confChange(Entry entry);

    /** Encodes a change as the payload of an entry whose type is {@link ConfChange#entryType()}. */
    byte[] encode(ConfChange change);
}
