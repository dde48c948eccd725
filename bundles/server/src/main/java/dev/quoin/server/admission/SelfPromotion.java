package dev.quoin.server.admission;

import dev.quoin.server.membership.ClusterMember;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides when a learner that has joined by itself asks for its promotion. Any thread. */
final class SelfPromotion {
    static final long STEP_MILLIS = 100;

    private static final int RETRY_STEPS = 10;
    private static final int LOG_STEPS = 100;
    private static final Logger LOG = LoggerFactory.getLogger(SelfPromotion.class);

    private final BiFunction<Long, List<String>, CompletableFuture<Void>> ask;
    private @Nullable CompletableFuture<?> attempt;
    private volatile String obstacle = "the cluster has not answered yet";
    private long steps;

    /** @param ask requests the promotion of a member ID once, and gets the voters' client URLs */
    SelfPromotion(BiFunction<Long, List<String>, CompletableFuture<Void>> ask) {
        this.ask = ask;
    }

    /** Begins an attempt if one is due, and returns whether the member has still to become a voter. */
    synchronized boolean step(long self, List<ClusterMember> members, LongPredicate reachable) {
        List<ClusterMember> voters =
                members.stream().filter(member -> !member.learner()).toList();
        if (voters.stream().anyMatch(voter -> voter.id() == self)) {
            // The attempt is not canceled, because it still has to clean up.
            if (attempt != null && attempt.isDone()) {
                LOG.info("this member has joined the cluster as a voting member");
                attempt = null;
            }
            return false;
        }
        List<ClusterMember> up =
                voters.stream().filter(voter -> reachable.test(voter.id())).toList();
        // The others must be a quorum without this member, which a single voter cannot be.
        if (up.size() < Math.min(voters.size(), (voters.size() + 1) / 2 + 1)) {
            String absent = voters.stream()
                    .filter(voter -> !up.contains(voter))
                    .map(ClusterMember::describe)
                    .collect(Collectors.joining(" or "));
            obstacle = "only " + up.size() + " of " + voters.size() + " voting members connect to this one. Start "
                    + absent
                    + ", and check that it can reach this member's --initial-advertise-peer-urls; if it is gone for good, remove it, or take it out of --members";
        } else if (steps % RETRY_STEPS == 0 && (attempt == null || attempt.isDone())) {
            attempt = ask.apply(
                    self,
                    up.stream().flatMap(voter -> voter.clientUrls().stream()).toList());
            var unused = attempt.whenComplete((done, failure) -> {
                if (failure != null) {
                    obstacle = String.valueOf(Objects.requireNonNullElse(failure.getCause(), failure)
                            .getMessage());
                }
            });
        }
        if (++steps % LOG_STEPS == 0) {
            LOG.warn("this learner is waiting for its promotion: {}", obstacle);
        }
        return true;
    }

    synchronized boolean isAsking() {
        return attempt != null && !attempt.isDone();
    }

    synchronized void cancel() {
        if (attempt != null) {
            attempt.cancel(true);
        }
    }
}
