package dev.quoin.server.membership;

import dev.quoin.api.peer.PeerResponse;
import dev.quoin.server.membership.MemberInquiry.Question;
import dev.quoin.server.membership.MemberInquiry.Reading;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The conditions of this member that a safeguard acts on, and whether the other voters are free of them. A safeguard asks before
 * it acts, because the right action depends on whether the cluster can do without this member. Any thread; nothing blocks.
 *
 * <p>A voter that does not answer within 1 s and two election time-outs counts as having the condition.
 */
public final class Conditions {

    /** The page on the peer port: the names of the conditions that hold, one a line. */
    public static final String PATH = "/quoin/conditions";

    /** The names are sent between members. */
    public enum Condition {
        /** The disk or the heap is at or near its limit. */
        LOW_SPACE,
        /** The stored data is damaged, or differs from the majority's. */
        CORRUPT
    }

    private final long self;
    private final Membership membership;
    private final MemberInquiry inquiry;
    private final Set<Condition> own = ConcurrentHashMap.newKeySet();

    public Conditions(long self, Membership membership, MemberInquiry inquiry) {
        this.self = self;
        this.membership = membership;
        this.inquiry = inquiry;
    }

    /** Records whether a condition holds for this member. */
    public void set(Condition condition, boolean holds) {
        if (holds) {
            own.add(condition);
        } else {
            own.remove(condition);
        }
    }

    /** The body of {@link #PATH}. */
    public String page() {
        return own.stream().sorted().map(condition -> condition + "\n").collect(Collectors.joining());
    }

    /**
     * Whether the other voters that answer, and do not have the condition, are a quorum. Completes as soon as the missing answers
     * cannot change the result, and never fails.
     */
    public CompletableFuture<Boolean> quorumWithout(Condition condition) {
        List<ClusterMember> voters = membership.voters();
        Reading<Boolean> reading = (url, response, failure) -> isFree(response, condition);
        List<ClusterMember> others =
                voters.stream().filter(voter -> voter.id() != self).toList();
        int quorum = voters.size() / 2 + 1;
        if (others.size() < quorum) {
            return CompletableFuture.completedFuture(false);
        }
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        AtomicInteger free = new AtomicInteger();
        AtomicInteger possiblyFree = new AtomicInteger(others.size());
        for (ClusterMember voter : others) {
            var unused = inquiry.ask(voter, Question.of(PATH), reading).thenAccept(answer -> {
                boolean isFree = answer.orElse(false);
                if (isFree ? free.incrementAndGet() >= quorum : possiblyFree.decrementAndGet() < quorum) {
                    result.complete(isFree);
                }
            });
        }
        return result;
    }

    /**
     * Whether another member does not answer, while the voters that do not have the condition, this one included, are a quorum.
     * Never fails.
     */
    public CompletableFuture<Boolean> absentFromQuorumWithout(long member, Condition condition) {
        if (member == self) {
            return CompletableFuture.completedFuture(false);
        }
        List<ClusterMember> voters = membership.voters();
        return askOthers(condition).thenApply(free -> {
            long count = voters.stream()
                    .filter(voter ->
                            voter.id() == self ? !own.contains(condition) : free.getOrDefault(voter.id(), false))
                    .count();
            return !free.containsKey(member) && 2 * count > voters.size();
        });
    }

    /** For each other member that answers, whether it is free of the condition. */
    private CompletableFuture<Map<Long, Boolean>> askOthers(Condition condition) {
        Reading<Boolean> reading = (url, response, failure) -> isFree(response, condition);
        return MemberInquiry.askOthers(
                membership.members(), self, member -> inquiry.ask(member, Question.of(PATH), reading));
    }

    /** Empty without a valid response. etcd answers 404, and is taken to be free of every condition. */
    private static Optional<Boolean> isFree(@Nullable PeerResponse response, Condition condition) {
        if (response == null || (response.status() != 200 && response.status() != 404)) {
            return Optional.empty();
        }
        return Optional.of(
                new String(response.body(), StandardCharsets.UTF_8).lines().noneMatch(condition.name()::equals));
    }
}
