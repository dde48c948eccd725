package dev.quoin.server.service.cluster;

import dev.quoin.api.metrics.Counter;
import dev.quoin.api.metrics.Meters;
import dev.quoin.api.peer.PeerResponse;
import dev.quoin.api.raft.ConfChange;
import dev.quoin.api.raft.ConfChangeType;
import dev.quoin.api.raft.Status;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.ConfChangeRules;
import dev.quoin.server.membership.Membership;
import dev.quoin.server.membership.MembershipJson;
import dev.quoin.server.membership.Reconfiguration;
import dev.quoin.server.proposal.LeaderCalls;
import dev.quoin.server.proposal.LeaderCalls.Question;
import dev.quoin.server.proposal.Proposals;
import dev.quoin.server.raft.RaftLoop;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Promotes learners to voters. Only the leader knows whether a learner {@link #follows follows its log}, so other
 * members ask the leader over its peer port.
 */
public final class Promotions {
    private static final Logger LOG = LoggerFactory.getLogger(Promotions.class);

    private static final double READY = 0.9;
    private static final int OK = 200;
    private static final int FORBIDDEN = 403;
    private static final int NOT_FOUND = 404;
    private static final int PRECONDITION_FAILED = 412;

    private final RaftLoop loop;
    private final Membership membership;
    private final Reconfiguration rules;
    private final Proposals proposals;
    private final LeaderCalls leader;
    private final Meters meters;
    private final Counter successes;

    /** Receives the members after the promotion, or the failure. */
    @FunctionalInterface
    public interface Completion {
        void complete(List<ClusterMember> members, @Nullable MemberException failure);
    }

    public Promotions(
            RaftLoop loop,
            Membership membership,
            Reconfiguration rules,
            Proposals proposals,
            LeaderCalls leader,
            Meters meters) {
        this.loop = loop;
        this.membership = membership;
        this.rules = rules;
        this.proposals = proposals;
        this.leader = leader;
        this.meters = meters;
        this.successes = meters.counter(
                "etcd_server_learner_promote_successes",
                "The total number of successful learner promotions while this member is leader.");
    }

    /** Promotes a learner, here or at the leader, which checks the client's token again. Any thread. */
    public void promote(long id, String token, Completion completion) {
        boolean forwarded = !token.isEmpty() && token.chars().allMatch(c -> c >= ' ' && c <= '~');
        Map<String, String> headers = forwarded ? Map.of("Authorization", token) : Map.of();
        Question question = new Question("/members/promote/" + Long.toUnsignedString(id), headers, new byte[0]);
        leader.ask(question, new LeaderCalls.Caller() {
            @Override
            public Runnable here() {
                return () -> promoteHere(id, completion);
            }

            @Override
            public @Nullable Runnable take(PeerResponse response) {
                return answer(response, completion);
            }

            @Override
            public boolean proposes() {
                return true;
            }

            @Override
            public void failed(EtcdError error) {
                completion.complete(List.of(), new MemberException(error));
            }
        });
    }

    /**
     * Promotes a learner that this member has admitted by {@code --members}. There is no token that the leader could
     * check, so a follower only asks it whether the learner is ready, and makes the proposal itself. Any thread.
     */
    public void promoteAdmitted(long id, Completion completion) {
        Question question =
                new Question(MembersHandler.READINESS + "?id=" + Long.toUnsignedString(id), Map.of(), new byte[0]);
        leader.ask(question, new LeaderCalls.Caller() {
            @Override
            public Runnable here() {
                return () -> promoteHere(id, completion);
            }

            @Override
            public @Nullable Runnable take(PeerResponse response) {
                Runnable promotion = () -> propose(id, failure -> complete(completion, failure));
                Runnable refusal = refused(EtcdError.LEARNER_NOT_READY, completion);
                return switch (response.status()) {
                    case OK -> promotion;
                    case PRECONDITION_FAILED -> refusal;
                    // etcd does not know the question.
                    case NOT_FOUND -> hasPublished(id) ? promotion : refusal;
                    default -> null;
                };
            }

            @Override
            public void failed(EtcdError error) {
                completion.complete(List.of(), new MemberException(error));
            }
        });
    }

    /** A member publishes its client URLs once it is in contact with the leader. */
    private boolean hasPublished(long id) {
        ClusterMember learner = membership.member(id);
        return learner != null && !learner.clientUrls().isEmpty();
    }

    /** Tells why a learner is not ready, or null if it is. Any thread; {@code answer} runs on Raft's. */
    void checkReadiness(long id, Consumer<@Nullable EtcdError> answer) {
        loop.inspect(raft -> answer.accept(unreadiness(id, raft.status())));
    }

    private void promoteHere(long id, Completion completion) {
        checkReadiness(id, unready -> {
            EtcdError refusal = unready == null ? rules.promotionRefusal() : unready;
            if (refusal == null) {
                propose(id, failure -> finish(completion, failure));
            } else {
                finish(completion, new MemberException(refusal));
            }
        });
    }

    private static @Nullable EtcdError unreadiness(long id, Status status) {
        Status.Progress own = status.progress().get(status.id());
        if (own == null) {
            return EtcdError.NOT_LEADER;
        }
        // An id that is unknown or not a learner is refused when the entry is applied.
        Status.Progress learner = status.progress().get(id);
        return learner == null || follows(learner, own.match(), status.firstIndex())
                ? null
                : EtcdError.LEARNER_NOT_READY;
    }

    /**
     * Whether a learner has nine tenths of the leader's entries, as etcd demands, and lacks only the newest ones and those
     * in flight. After a long history the last tenth may be gigabytes, and writes may have to wait for a new voter.
     *
     * @param firstIndex the first entry in the leader's memory
     */
    private static boolean follows(Status.Progress learner, long leaderMatch, long firstIndex) {
        if (learner.match() < leaderMatch * READY || learner.state() == Status.ProgressState.SNAPSHOT) {
            return false;
        }
        return learner.match() + 1 >= firstIndex
                || (learner.state() == Status.ProgressState.REPLICATE
                        && learner.recentActive()
                        && learner.next() >= firstIndex);
    }

    private void propose(long id, Consumer<@Nullable MemberException> done) {
        byte[] context = MembershipJson.promotion(id).getBytes(StandardCharsets.UTF_8);
        proposals.propose(
                proposal -> ConfChange.single(proposal, ConfChangeType.ADD_NODE, id, context),
                outcome -> done.accept(outcome.failure()));
    }

    private void finish(Completion completion, @Nullable MemberException failure) {
        if (failure == null) {
            successes.increment();
        } else {
            meters.counter(
                            "etcd_server_learner_promote_failures",
                            "The total number of failed learner promotions (likely learner not ready) while this member"
                                    + " is leader.",
                            "Reason",
                            failure.text())
                    .increment();
        }
        complete(completion, failure);
    }

    private void complete(Completion completion, @Nullable MemberException failure) {
        completion.complete(failure == null ? membership.members() : List.of(), failure);
    }

    /** A task that completes the promotion with the leader's response; null if the request is to be sent again. */
    private static @Nullable Runnable answer(PeerResponse response, Completion completion) {
        String body = new String(response.body(), StandardCharsets.UTF_8);
        if (response.status() == OK) {
            return promoted(body, completion);
        }
        if (response.status() == FORBIDDEN) {
            // A client certificate cannot be forwarded.
            String advice = "the leader needs a token of root; send this request to the leader, or use a password";
            return () -> completion.complete(List.of(), new MemberException(EtcdError.PERMISSION_DENIED, advice));
        }
        if (response.status() == NOT_FOUND) {
            return refused(EtcdError.MEMBER_NOT_FOUND, completion);
        }
        if (response.status() != PRECONDITION_FAILED) {
            return null;
        }
        if (body.contains(EtcdError.LEARNER_NOT_READY.text())) {
            return refused(EtcdError.LEARNER_NOT_READY, completion);
        }
        return body.contains(ConfChangeRules.NOT_LEARNER) ? refused(EtcdError.MEMBER_NOT_LEARNER, completion) : null;
    }

    private static @Nullable Runnable promoted(String body, Completion completion) {
        try {
            List<ClusterMember> members = MembershipJson.parseMembers(body);
            return () -> completion.complete(members, null);
        } catch (IOException e) {
            LOG.atWarn().setCause(e).log("the leader answered a promotion with an invalid list of members");
            return null;
        }
    }

    private static Runnable refused(EtcdError error, Completion completion) {
        return () -> completion.complete(List.of(), new MemberException(error));
    }
}
