package dev.quoin.common.admission;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Returns the next step that adds a newcomer as a learner. Each step follows from the current members alone, so a crash or a lost response
 * needs no record. No step can cost the quorum: a learner does not count, and only a member that is silent is removed.
 *
 * @param name the newcomer's name
 * @param peerUrls the newcomer's peer URLs
 * @param replaces whether an operator has asked to replace the member of that name
 */
public record AdmissionPlanner(String name, List<String> peerUrls, boolean replaces) {

    /** A member is taken for lost after this silence, which outlasts a restart. */
    public static final Duration LOST_AFTER = Duration.ofSeconds(30);

    /** The silence of a member whose replacement an operator has asked for. */
    public static final Duration DOWN_AFTER = Duration.ofSeconds(5);

    /**
     * A member of the cluster.
     *
     * @param name empty until it has started
     * @param joinedByItself whether it is a learner that no operator has added
     */
    public record Member(long id, String name, List<String> peerUrls, boolean learner, boolean joinedByItself) {}

    /** What is to be done next. */
    public sealed interface Step {}

    /** Add the newcomer as a learner. */
    public record Add() implements Step {}

    /** Remove the newcomer's former self, once that has been silent for so long. */
    public record Replace(Member member, Duration silence) implements Step {}

    /** Remove a learner that is in the way, once that has been silent for so long. */
    public record RemoveLearner(Member member, Duration silence) implements Step {}

    /** Nothing can be done while these members stay as they are. */
    public record Wait(Obstacle obstacle, List<Member> members) implements Step {}

    /** Why the newcomer cannot be added. */
    public enum Obstacle {
        PEER_URL_TAKEN,
        TOO_MANY_LEARNERS
    }

    /** Plans the next step; {@code hasRoom} tells whether the cluster takes another learner. */
    public Step plan(List<Member> members, boolean hasRoom) {
        Optional<Member> former = members.stream().filter(this::isFormerSelf).findFirst();
        if (former.isPresent()) {
            // A member is certainly not running at a URL that the newcomer answers at.
            Duration silence = replaces ? DOWN_AFTER : hasOwnUrls(former.get()) ? Duration.ZERO : LOST_AFTER;
            return new Replace(former.get(), silence);
        }
        List<Member> sameUrl = members.stream()
                .filter(member -> !Collections.disjoint(member.peerUrls(), peerUrls))
                .toList();
        if (!sameUrl.isEmpty()) {
            return removeOneOrWait(sameUrl, Obstacle.PEER_URL_TAKEN);
        }
        return hasRoom
                ? new Add()
                : removeOneOrWait(members.stream().filter(Member::learner).toList(), Obstacle.TOO_MANY_LEARNERS);
    }

    /** A learner that an operator has added is never removed. */
    private Step removeOneOrWait(List<Member> inTheWay, Obstacle obstacle) {
        return inTheWay.stream()
                .filter(Member::joinedByItself)
                .findFirst()
                .<Step>map(learner -> new RemoveLearner(learner, hasOwnUrls(learner) ? Duration.ZERO : LOST_AFTER))
                .orElseGet(() -> new Wait(obstacle, inTheWay));
    }

    private boolean isFormerSelf(Member member) {
        return member.name().isEmpty() ? hasOwnUrls(member) : member.name().equals(name);
    }

    private boolean hasOwnUrls(Member member) {
        return Set.copyOf(member.peerUrls()).equals(Set.copyOf(peerUrls));
    }
}
