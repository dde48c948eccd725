package dev.quoin.server.migration;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.EntryType;
import dev.quoin.api.raft.Snapshot;
import dev.quoin.api.v2store.V2Exception;
import dev.quoin.api.v2store.V2Node;
import dev.quoin.api.v2store.V2Store;
import dev.quoin.rpc.etcdserverpb.Request;
import dev.quoin.server.apply.EntryCodec;
import dev.quoin.server.apply.V2Operations;
import dev.quoin.server.raft.Applier;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The first builds updated v2 directories at cluster version 3.5, which etcd refuses. This applier makes those updates again when their
 * entries are replayed. Another member would refuse them, so it then has a snapshot taken, which also ends the need for this class.
 */
final class EarlierDirectoryUpdates implements Applier {
    private final long until;
    private final Applier next;
    private final Supplier<V2Store> tree;
    private final Runnable requestSnapshot;
    private boolean updated;

    /** @param until the last entry that such a build has applied */
    EarlierDirectoryUpdates(long until, Applier next, Supplier<V2Store> tree, Runnable requestSnapshot) {
        this.until = until;
        this.next = next;
        this.tree = tree;
        this.requestSnapshot = requestSnapshot;
    }

    @Override
    public void apply(List<Entry> entries) throws Exception {
        List<Entry> pending = new ArrayList<>();
        for (Entry entry : entries) {
            if (entry.index() > until || update(entry) == null) {
                pending.add(entry);
                continue;
            }
            if (!pending.isEmpty()) {
                next.apply(pending);
                pending = new ArrayList<>();
            }
            long before = tree.get().index();
            pending.add(carryOut(tree.get(), entry));
            updated |= tree.get().index() != before;
        }
        if (updated && entries.get(entries.size() - 1).index() >= until) {
            updated = false;
            requestSnapshot.run();
        }
        next.apply(pending);
    }

    @Override
    public void restore(Snapshot snapshot) throws Exception {
        next.restore(snapshot);
    }

    /** Makes the update of a directory, and returns an entry without effect to apply in its place. Any other entry is returned as it is. */
    static Entry carryOut(V2Store tree, Entry entry) {
        Request request = update(entry);
        V2Node node = request == null ? null : tree.peek(V2Operations.text(request.getPathBytes()));
        if (request == null || node == null || !node.directory()) {
            return entry;
        }
        try {
            tree.update(V2Operations.text(request.getPathBytes()), "", request.getExpiration(), request.getRefresh());
        } catch (V2Exception refusedThenToo) {
            // It changed nothing.
        }
        // Nothing has expired by the time 0.
        Request nothing =
                Request.newBuilder().setID(request.getID()).setMethod("SYNC").build();
        return new Entry(entry.type(), entry.term(), entry.index(), nothing.toByteArray());
    }

    /** Returns the entry's request if it is an update without a value, which is the only kind that a directory takes. */
    private static @Nullable Request update(Entry entry) {
        if (entry.type() != EntryType.NORMAL || entry.size() == 0 || !EntryCodec.isV2(entry.data())) {
            return null;
        }
        try {
            Request request = Request.parseFrom(entry.data());
            boolean updates = request.getMethod().equals("PUT")
                    && request.getPrevExist()
                    && request.getValBytes().isEmpty();
            return updates && !V2Operations.compares(request) && !V2Operations.isInternal(request) ? request : null;
        } catch (InvalidProtocolBufferException reportedByTheApplier) {
            return null;
        }
    }
}
