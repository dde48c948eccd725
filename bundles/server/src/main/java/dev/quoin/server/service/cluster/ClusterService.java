package dev.quoin.server.service.cluster;

import dev.quoin.api.raft.ConfChange;
import dev.quoin.api.raft.ConfChangeType;
import dev.quoin.api.server.Caller;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Reply;
import dev.quoin.gocompat.net.EtcdUrls;
import dev.quoin.rpc.etcdserverpb.Member;
import dev.quoin.rpc.etcdserverpb.MemberAddRequest;
import dev.quoin.rpc.etcdserverpb.MemberAddResponse;
import dev.quoin.rpc.etcdserverpb.MemberListRequest;
import dev.quoin.rpc.etcdserverpb.MemberListResponse;
import dev.quoin.rpc.etcdserverpb.MemberPromoteRequest;
import dev.quoin.rpc.etcdserverpb.MemberPromoteResponse;
import dev.quoin.rpc.etcdserverpb.MemberRemoveRequest;
import dev.quoin.rpc.etcdserverpb.MemberRemoveResponse;
import dev.quoin.rpc.etcdserverpb.MemberUpdateRequest;
import dev.quoin.rpc.etcdserverpb.MemberUpdateResponse;
import dev.quoin.server.apply.Headers;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.MemberIds;
import dev.quoin.server.membership.Membership;
import dev.quoin.server.membership.MembershipJson;
import dev.quoin.server.membership.PeerUrls;
import dev.quoin.server.membership.Reconfiguration;
import dev.quoin.server.proposal.Guard;
import dev.quoin.server.proposal.Guard.Action;
import dev.quoin.server.proposal.Proposals;
import dev.quoin.server.proposal.ReadIndexes;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The Cluster requests. {@link Reconfiguration} refuses a change that could cost the quorum before it is proposed; every member
 * checks it against the member list when it is applied.
 */
public final class ClusterService {

    private static final byte[] NO_CONTEXT = {};

    private final Membership membership;
    private final Reconfiguration rules;
    private final Promotions promotions;
    private final Proposals proposals;
    private final ReadIndexes reads;
    private final Guard guard;
    private final Headers headers;
    private final LongSupplier unixSeconds;
    private final boolean hasTransport;

    /** {@code hasTransport} says whether this member runs with the peer transport. */
    public ClusterService(
            Membership membership,
            Reconfiguration rules,
            Promotions promotions,
            Proposals proposals,
            ReadIndexes reads,
            Guard guard,
            Headers headers,
            LongSupplier unixSeconds,
            boolean hasTransport) {
        this.membership = membership;
        this.rules = rules;
        this.promotions = promotions;
        this.proposals = proposals;
        this.reads = reads;
        this.guard = guard;
        this.headers = headers;
        this.unixSeconds = unixSeconds;
        this.hasTransport = hasTransport;
    }

    public void list(MemberListRequest request, Reply<MemberListResponse> reply) {
        if (guard.refused(Action.ADMINISTER, reply)) {
            return;
        }
        if (request.getLinearizable()) {
            reads.whenLinearizable(reply, () -> reply.done(list()));
        } else {
            reply.done(list());
        }
    }

    public void add(MemberAddRequest request, Reply<MemberAddResponse> reply) {
        if (guard.refused(Action.ADMINISTER, reply)) {
            return;
        }
        if (!PeerUrls.valid(request.getPeerURLsList(), membership.clusterVersion())) {
            reply.failed(new MemberException(EtcdError.MEMBER_URLS_INVALID));
            return;
        }
        if (!hasTransport) {
            // The new member could never reach this one, and this one would refuse its next start.
            reply.failed(new MemberException(
                    "etcdserver: this member runs without the peer transport, so no other member could"
                            + " reach it; start it with the feature cluster"));
            return;
        }
        List<String> urls = request.getPeerURLsList().stream()
                .map(EtcdUrls::normalized)
                .sorted()
                .toList();
        boolean learner = request.getIsLearner();
        long id = MemberIds.added(urls, unixSeconds.getAsLong());
        if (refused(rules.additionRefusal(learner), reply)) {
            return;
        }
        ClusterMember added = new ClusterMember(id, urls, learner, "", List.of());
        ConfChangeType type = learner ? ConfChangeType.ADD_LEARNER_NODE : ConfChangeType.ADD_NODE;
        propose(
                type,
                id,
                json(added),
                () -> MemberAddResponse.newBuilder()
                        .setHeader(headers.withoutRevision())
                        .setMember(message(added))
                        .addAllMembers(members())
                        .build(),
                reply);
    }

    public void remove(MemberRemoveRequest request, Reply<MemberRemoveResponse> reply) {
        long id = request.getID();
        if (guard.refused(Action.ADMINISTER, reply) || refused(rules.removalRefusal(id), reply)) {
            return;
        }
        propose(
                ConfChangeType.REMOVE_NODE,
                id,
                NO_CONTEXT,
                () -> MemberRemoveResponse.newBuilder()
                        .setHeader(headers.withoutRevision())
                        .addAllMembers(members())
                        .build(),
                reply);
    }

    public void update(MemberUpdateRequest request, Reply<MemberUpdateResponse> reply) {
        if (guard.refused(Action.ADMINISTER, reply)) {
            return;
        }
        long id = request.getID();
        ClusterMember known = membership.member(id);
        if (known == null) {
            reply.failed(new MemberException(EtcdError.MEMBER_NOT_FOUND));
            return;
        }
        if (!PeerUrls.valid(request.getPeerURLsList(), membership.clusterVersion())) {
            reply.failed(new MemberException(EtcdError.MEMBER_URLS_INVALID));
            return;
        }
        List<String> urls =
                request.getPeerURLsList().stream().map(EtcdUrls::normalized).toList();
        // Up to 3.4, applying this entry overwrites the learner flag. etcd leaves the flag out, and so loses it.
        ClusterMember changed = new ClusterMember(id, urls, known.learner(), "", List.of());
        propose(
                ConfChangeType.UPDATE_NODE,
                id,
                json(changed),
                () -> MemberUpdateResponse.newBuilder()
                        .setHeader(headers.withoutRevision())
                        .addAllMembers(members())
                        .build(),
                reply);
    }

    public void promote(Caller caller, MemberPromoteRequest request, Reply<MemberPromoteResponse> reply) {
        if (guard.refused(Action.ADMINISTER, reply)) {
            return;
        }
        promotions.promote(request.getID(), caller.token(), (members, failure) -> {
            if (failure != null) {
                reply.failed(failure);
            } else {
                reply.done(MemberPromoteResponse.newBuilder()
                        .setHeader(headers.withoutRevision())
                        .addAllMembers(
                                members.stream().map(ClusterService::message).toList())
                        .build());
            }
        });
    }

    private <T> void propose(ConfChangeType type, long id, byte[] context, Supplier<T> response, Reply<T> reply) {
        proposals.propose(
                proposal -> ConfChange.single(proposal, type, id, context), Proposals.answering(reply, response));
    }

    private static boolean refused(@Nullable EtcdError refusal, Reply<?> reply) {
        if (refusal != null) {
            reply.failed(new MemberException(refusal));
        }
        return refusal != null;
    }

    private MemberListResponse list() {
        return MemberListResponse.newBuilder()
                .setHeader(headers.withoutRevision())
                .addAllMembers(members())
                .build();
    }

    private List<Member> members() {
        return membership.members().stream().map(ClusterService::message).toList();
    }

    public static Member message(ClusterMember member) {
        return Member.newBuilder()
                .setID(member.id())
                .setName(member.name())
                .addAllPeerURLs(member.peerUrls())
                .addAllClientURLs(member.clientUrls())
                .setIsLearner(member.learner())
                .build();
    }

    private static byte[] json(ClusterMember member) {
        return MembershipJson.member(member).getBytes(StandardCharsets.UTF_8);
    }
}
