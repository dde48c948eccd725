package dev.quoin.server.membership;

import dev.quoin.api.raft.ConfChangeType;
import dev.quoin.api.server.EtcdError;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Validates a committed configuration change against the current members, as etcd does. Every member must reach the same
 * result; {@code --max-learners} is the only setting involved, and only from cluster version 3.6 on, as in etcd.
 */
public final class ConfChangeRules {

    /** Learners that a cluster below version 3.6 can hold. */
    private static final int LEARNERS_MAX = 1;

    /** etcd's error texts, which its peer HTTP handlers also send. */
    public static final String ID_NOT_FOUND = "membership: ID not found";

    public static final String NOT_LEARNER = "membership: can only promote a learner member";
    private static final String ID_REMOVED = "membership: ID removed";
    private static final String ID_EXISTS = "membership: ID exists";
    private static final String URL_EXISTS = "membership: peerURL exists";
    public static final String TOO_MANY_LEARNERS = "membership: too many learner members in cluster";

    private final Membership membership;
    private final int learnersMax;

    /**
     * @param learnersMax learners that the cluster may have from version 3.6 on
     */
    public ConfChangeRules(Membership membership, int learnersMax) {
        this.membership = membership;
        this.learnersMax = learnersMax;
    }

    /** Returns why a change is refused, in etcd's words. */
    public Optional<String> refusal(ConfChangeType type, long id, ClusterMember subject, boolean promote) {
        if (membership.removed(id)) {
            return Optional.of(ID_REMOVED);
        }
        ClusterMember known = membership.member(id);
        return switch (type) {
            case ADD_NODE, ADD_LEARNER_NODE -> promote ? promotionRefusal(known) : additionRefusal(known, subject);
            case REMOVE_NODE -> known == null ? Optional.of(ID_NOT_FOUND) : Optional.empty();
            case UPDATE_NODE ->
                known == null ? Optional.of(ID_NOT_FOUND) : urlRefusal(membership.members(), id, subject.peerUrls());
        };
    }

    /** The client's error for a refusal. A removed member and an unknown one give the same error. */
    public static EtcdError error(String refusal) {
        return switch (refusal) {
            case ID_REMOVED, ID_NOT_FOUND -> EtcdError.MEMBER_NOT_FOUND;
            case ID_EXISTS -> EtcdError.MEMBER_EXISTS;
            case URL_EXISTS -> EtcdError.PEER_URLS_EXIST;
            case NOT_LEARNER -> EtcdError.MEMBER_NOT_LEARNER;
            case TOO_MANY_LEARNERS -> EtcdError.TOO_MANY_LEARNERS;
            default -> throw new IllegalArgumentException("no refusal of a change of membership: " + refusal);
        };
    }

    private static Optional<String> promotionRefusal(@Nullable ClusterMember known) {
        if (known == null) {
            return Optional.of(ID_NOT_FOUND);
        }
        return known.learner() ? Optional.empty() : Optional.of(NOT_LEARNER);
    }

    private Optional<String> additionRefusal(@Nullable ClusterMember known, ClusterMember subject) {
        if (known != null) {
            return Optional.of(ID_EXISTS);
        }
        Optional<String> refusal = urlRefusal(membership.members(), 0, subject.peerUrls());
        if (refusal.isPresent() || !subject.learner()) {
            return refusal;
        }
        return takesLearner() ? Optional.empty() : Optional.of(TOO_MANY_LEARNERS);
    }

    /** Whether the cluster has room for another learner. */
    public boolean takesLearner() {
        return membership.members().stream().filter(ClusterMember::learner).count() < effectiveLearnersMax();
    }

    private int effectiveLearnersMax() {
        boolean counts = membership.versions().minor() >= 6;
        return counts ? learnersMax : LEARNERS_MAX;
    }

    private static Optional<String> urlRefusal(List<ClusterMember> members, long except, List<String> peerUrls) {
        for (ClusterMember member : members) {
            if (member.id() != except && member.peerUrls().stream().anyMatch(peerUrls::contains)) {
                return Optional.of(URL_EXISTS);
            }
        }
        return Optional.empty();
    }
}
