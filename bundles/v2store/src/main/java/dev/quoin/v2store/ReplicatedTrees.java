package dev.quoin.v2store;

import dev.quoin.api.env.Clock;
import dev.quoin.api.env.StoredBytes;
import dev.quoin.api.jvm.MemberJvm;
import dev.quoin.api.metrics.Meters;
import dev.quoin.api.metrics.RelayedMeters;
import dev.quoin.api.shares.MemoryShare;
import dev.quoin.api.v2store.V2Store;
import dev.quoin.api.v2store.V2Stores;
import java.io.IOException;
import java.io.InputStream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;

/** Makes trees that live on the heap; what makes them last is the log and its {@code .snap} files. */
@Component
public final class ReplicatedTrees implements V2Stores {

    private final RelayedMeters relay = new RelayedMeters();
    private final TreeMeters meters = new TreeMeters(relay);
    private final Clock clock;
    private final long historyBytesMax;

    @Activate
    public ReplicatedTrees(@Reference Clock clock) {
        this(clock, MemberJvm.heapBytes());
    }

    ReplicatedTrees(Clock clock, long heapBytes) {
        this.clock = clock;
        this.historyBytesMax = MemoryShare.V2_EVENTS.bytesOf(heapBytes);
    }

    /** Metrics come and go without disturbing the trees. */
    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void bindMeters(Meters bound) {
        relay.bind(bound);
    }

    void unbindMeters(Meters bound) {
        relay.unbind(bound);
    }

    @Override
    public V2Store create() {
        return new ReplicatedTree(clock, meters, SavedTree.empty(historyBytesMax));
    }

    @Override
    public V2Store recover(byte[] json) throws IOException {
        return recover(StoredBytes.of(json));
    }

    @Override
    public V2Store recover(StoredBytes json) throws IOException {
        try (InputStream bytes = json.open()) {
            return new ReplicatedTree(clock, meters, TreeDecoder.decode(bytes, historyBytesMax));
        }
    }

    @Override
    public V2Store copy(V2Store tree) throws IOException {
        return tree.snapshot() instanceof FrozenTree frozen
                ? new ReplicatedTree(clock, meters, frozen.thaw(historyBytesMax))
                : recover(tree.save());
    }
}
