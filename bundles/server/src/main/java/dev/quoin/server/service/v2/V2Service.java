package dev.quoin.server.service.v2;

import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.RaftStatistics;
import dev.quoin.api.server.V2Reply;
import dev.quoin.api.server.V2Requests;
import dev.quoin.api.v2store.V2Exception;
import dev.quoin.api.v2store.V2Node;
import dev.quoin.api.v2store.V2Store;
import dev.quoin.api.v2store.V2Watch;
import dev.quoin.api.v2store.V2Watcher;
import dev.quoin.rpc.etcdserverpb.Member;
import dev.quoin.rpc.etcdserverpb.Request;
import dev.quoin.server.apply.Outcome;
import dev.quoin.server.apply.V2Operations;
import dev.quoin.server.apply.V2Outcome;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.Membership;
import dev.quoin.server.peers.AppendTraffic;
import dev.quoin.server.proposal.Proposals;
import dev.quoin.server.proposal.ReadIndexes;
import dev.quoin.server.proposal.Workers;
import dev.quoin.server.raft.RaftLoop;
import dev.quoin.server.service.cluster.ClusterService;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The v2 API's requests. Writes go through the log; quorum reads use a read index and add no entry. */
public final class V2Service implements V2Requests {

    private final Supplier<V2Store> tree;
    private final Membership membership;
    private final Proposals proposals;
    private final ReadIndexes reads;
    private final Workers workers;
    private final RaftLoop loop;
    private final long clusterId;
    private final AppendTraffic traffic;
    private volatile @Nullable EtcdError refusal;

    public V2Service(
            Supplier<V2Store> tree,
            Membership membership,
            Proposals proposals,
            ReadIndexes reads,
            Workers workers,
            RaftLoop loop,
            long clusterId,
            AppendTraffic traffic) {
        this.tree = tree;
        this.membership = membership;
        this.proposals = proposals;
        this.reads = reads;
        this.workers = workers;
        this.loop = loop;
        this.clusterId = clusterId;
        this.traffic = traffic;
    }

    /** Refuses all requests from now on, and ends the watches. */
    public void refuse(EtcdError reason) {
        refusal = reason;
        tree.get().endWatches();
    }

    @Override
    public void execute(Request request, V2Reply reply) {
        String path = V2Operations.text(request.getPathBytes());
        try {
            admit(path);
        } catch (MemberException e) {
            reply.failed(e);
            return;
        }
        switch (request.getMethod()) {
            case "GET" -> get(path, request, reply);
            case "PUT", "POST", "DELETE" -> proposals.propose(request.toBuilder(), new Write(reply));
            default -> reply.failed(new MemberException("etcdserver: unknown method"));
        }
    }

    private void admit(String path) throws MemberException {
        EtcdError reason = refusal;
        if (reason != null) {
            throw new MemberException(reason);
        }
        // A write to /0 would change the membership behind Raft's back.
        if (!(path.startsWith("/1") || path.startsWith("/2")) || (path + "/").contains("/../")) {
            throw new MemberException(EtcdError.PERMISSION_DENIED);
        }
    }

    private void get(String path, Request request, V2Reply reply) {
        if (!request.getQuorum()) {
            read(path, request.getRecursive(), reply);
            return;
        }
        reads.whenLinearizable(reply, () -> read(path, request.getRecursive(), reply));
    }

    /** A directory may be large, so it is never listed on the caller's thread. */
    private void read(String path, boolean recursive, V2Reply reply) {
        V2Node node = tree.get().peek(path);
        if (node == null || !node.directory()) {
            readNow(path, recursive, reply);
        } else if (!workers.read(() -> readNow(path, recursive, reply), reply::failed)) {
            reply.failed(new MemberException(Objects.requireNonNullElse(refusal, EtcdError.TOO_MANY_REQUESTS)));
        }
    }

    private void readNow(String path, boolean recursive, V2Reply reply) {
        try {
            reply.done(tree.get().get(path, recursive, true));
        } catch (V2Exception e) {
            reply.refused(e);
        }
    }

    @Override
    public V2Watch watch(Request request, V2Watcher watcher) throws V2Exception, MemberException {
        String path = V2Operations.text(request.getPathBytes());
        admit(path);
        return tree.get().watch(path, request.getRecursive(), request.getStream(), request.getSince(), watcher);
    }

    @Override
    public @Nullable String value(String path) {
        V2Node node = tree.get().peek(path);
        return node == null ? null : node.value();
    }

    @Override
    public long treeBytes() {
        return tree.get().bytes();
    }

    @Override
    public long treeGrowth(Request request) {
        return V2Operations.growth(tree.get(), request).bytes();
    }

    @Override
    public byte[] storeStatistics() {
        return tree.get().statistics();
    }

    @Override
    public RaftStatistics raftStatistics() {
        return traffic.statistics(
                membership.members().stream().map(ClusterMember::id).toList());
    }

    @Override
    public long clusterId() {
        return clusterId;
    }

    @Override
    public long raftTerm() {
        return loop.term();
    }

    @Override
    public long raftIndex() {
        return loop.committed();
    }

    @Override
    public long leader() {
        return loop.leader();
    }

    @Override
    public List<Member> members() {
        return membership.members().stream().map(ClusterService::message).toList();
    }

    @Override
    public boolean removed(long memberId) {
        return membership.removed(memberId);
    }

    /**
     * The completion of a client's v2 write, which {@link Proposals} distinguishes from the member's own v2 proposals by this
     * type.
     */
    record Write(V2Reply reply) implements Proposals.V2Completion {

        @Override
        public void applied(V2Outcome outcome) {
            V2Exception refusal = outcome.refusal();
            if (refusal != null) {
                reply.refused(refusal);
            } else {
                reply.done(Objects.requireNonNull(outcome.event()));
            }
        }

        @Override
        public void complete(Outcome outcome) {
            reply.failed(Objects.requireNonNull(outcome.failure()));
        }
    }
}
