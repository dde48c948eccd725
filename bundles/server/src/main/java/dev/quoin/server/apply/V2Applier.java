package dev.quoin.server.apply;

import dev.quoin.api.backend.StateStore;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.api.v2store.V2Exception;
import dev.quoin.api.v2store.V2Store;
import dev.quoin.rpc.etcdserverpb.Request;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.Membership;
import dev.quoin.server.membership.MembershipJson;
import java.io.IOException;
import java.util.function.Supplier;

/**
 * Applies the v2 requests in the log: the tree's own operations, and the writes of member attributes and of the cluster
 * version.
 */
final class V2Applier {

    private final Supplier<V2Store> tree;
    private final Membership membership;
    private long lastClientWrite;
    private long savedTreeIndex = -1;

    V2Applier(Supplier<V2Store> tree, Membership membership) {
        this.tree = tree;
        this.membership = membership;
    }

    /** Applies a request. A refusal is part of the outcome, and the same on every member. */
    V2Outcome apply(StoreTxn txn, Request request, long entryIndex) throws IOException, UnknownEntryException {
        long before = tree.get().index();
        boolean at35 = membership.appliesFrom(CompatibilityLevel.V3_5);
        try {
            if (appliesMembership(txn, request)) {
                return V2Outcome.NOTHING;
            }
            return new V2Outcome(V2Operations.apply(tree.get(), request, at35), null);
        } catch (V2Exception e) {
            return new V2Outcome(null, e);
        } finally {
            if (tree.get().index() != before && !V2Operations.isInternal(request)) {
                lastClientWrite = entryIndex;
            }
        }
    }

    /** Saves the tree's position if it has changed. The tree must be at the index that the transaction makes consistent. */
    void savePosition(StoreTxn txn) {
        long treeIndex = tree.get().index();
        if (treeIndex != savedTreeIndex) {
            new V2Position(treeIndex, lastClientWrite).write(txn);
            savedTreeIndex = treeIndex;
        }
    }

    /** Loads the tree's position from a store: at the start, and after a snapshot. */
    void load(StateStore store) throws IOException {
        lastClientWrite =
                V2Position.read(store).map(V2Position::lastClientWrite).orElse(0L);
        savedTreeIndex = -1;
    }

    private boolean appliesMembership(StoreTxn txn, Request request) throws V2Exception, IOException {
        if (!V2Operations.isInternal(request)
                || !request.getMethod().equals("PUT")
                || request.hasPrevExist()
                || V2Operations.compares(request)) {
            return false;
        }
        long member = Membership.memberOfAttributesPath(request.getPath());
        if (member != 0) {
            ClusterMember published = MembershipJson.parse(request.getVal()).member();
            membership.setAttributes(txn, member, published.name(), published.clientUrls());
            return true;
        }
        if (request.getPath().equals(Membership.versionPath())) {
            membership.setClusterVersion(txn, request.getVal());
            return true;
        }
        return false;
    }
}
