package dev.quoin.api.forwarding;

import dev.quoin.api.raft.BootstrapPeer;
import dev.quoin.api.raft.ConfChange;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.Raft;
import dev.quoin.api.raft.RaftConfig;
import dev.quoin.api.raft.RaftStart;
import dev.quoin.api.raft.Rafts;
import dev.quoin.api.raft.SnapshotSource;
import java.util.List;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * A base class for a wrapper of {@link Rafts}. It forwards each call to {@link #delegate()}.
 *
 * <p>Pass the {@link SnapshotSource} on unchanged, because Raft also asks that object for compacted entries.
 */
@ConsumerType
public abstract class ForwardingRafts implements Rafts {

    /** Creates a wrapper. */
    protected ForwardingRafts() {}

    /** Returns the object that calls are forwarded to. It is asked for on each call. */
    protected abstract Rafts delegate();

    @Override
    public Raft start(RaftConfig config, RaftStart start, SnapshotSource snapshots) {
        return delegate().start(config, start, snapshots);
    }

    @Override
    public Raft bootstrap(RaftConfig config, List<BootstrapPeer> peers, SnapshotSource snapshots) {
        return delegate().bootstrap(config, peers, snapshots);
    }

    @Override
    public ConfChange confChange(Entry entry) {
        return delegate().confChange(entry);
    }

    @Override
    public byte[] encode(ConfChange change) {
        return delegate().encode(change);
    }
}
