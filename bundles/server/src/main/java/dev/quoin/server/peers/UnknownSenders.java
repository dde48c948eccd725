package dev.quoin.server.peers;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.api.env.Clock;
import dev.quoin.api.peer.PeerResponse;
import dev.quoin.api.raft.Message;
import dev.quoin.api.raft.MessageType;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.MemberIds;
import dev.quoin.server.membership.MemberInquiry;
import dev.quoin.server.membership.Membership;
import dev.quoin.server.membership.MembershipJson;
import dev.quoin.server.membership.WaitLog;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a member that has bootstrapped its cluster alone from merging with another history of that cluster. Its IDs follow from its flags, so
 * it gets the same ones again after losing its data, and the members that it once added would take it for its former self. Raft cannot
 * notice that, because both logs have entries of the same indexes and terms. A member that was forced also keeps its ID.
 *
 * <p>A sender that the log does not name may also have been added while this member was down. It then knows one of the other members that
 * the log names, as a present or as a removed member; their IDs do not repeat. Its messages are dropped until it has shown that, in ways
 * that etcd answers too. Any thread.
 */
public final class UnknownSenders {
    private static final Logger LOG = LoggerFactory.getLogger(UnknownSenders.class);
    private static final int SENDERS_MAX = 64;
    private static final int GONE = 410;
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final long self;
    private final Set<Long> logged;
    private final boolean active;
    private final Membership membership;
    private final MemberInquiry inquiry;
    private final Clock clock;
    private final OtherCluster other;
    private final WaitLog log;

    /** Guarded by this. */
    private final Map<Long, Check> checks = new HashMap<>();

    /** Is told of each message of another history's leader, and about once a second of each other member of it that calls. */
    public interface OtherCluster {
        void called(ClusterMember sender, boolean leads, String what);
    }

    /** {@code related} is empty if the sender has not answered. */
    private record Check(ClusterMember sender, long nanos, CompletableFuture<Optional<Boolean>> related) {
        boolean found(boolean expected) {
            return related.getNow(Optional.empty()).equals(Optional.of(expected));
        }
    }

    /**
     * @param logged the members at the end of the log at the start, which the membership has only after the replay
     */
    public UnknownSenders(
            long self,
            long clusterId,
            boolean wasForced,
            Set<Long> logged,
            Membership membership,
            MemberInquiry inquiry,
            Clock clock,
            OtherCluster other) {
        this.self = self;
        this.logged = logged;
        this.membership = membership;
        this.inquiry = inquiry;
        this.clock = clock;
        this.other = other;
        active = logged.contains(self)
                && (wasForced || logged.size() == 1 || clusterId == MemberIds.cluster(List.of(self)));
        log = new WaitLog(
                clock,
                what -> LOG.error("ignoring the messages of another cluster: {}. Stop one of the two clusters", what));
    }

    /** Begins to check a sender, which announces its URLs with each request. */
    void introduced(long id, List<String> peerUrls) {
        Check last = check(id);
        if (beginCheck(id, peerUrls) && last != null && last.found(false)) {
            // A learner sends no message by itself, and the others send none of a leader while they lack a quorum.
            other.called(last.sender, false, describe(last.sender));
        }
    }

    /** Returns whether a check was due. */
    private synchronized boolean beginCheck(long id, List<String> peerUrls) {
        Check last = checks.get(id);
        if (isKnown(id)
                || (last != null
                        && (last.found(true) || !last.related.isDone() || clock.nanos() - last.nanos < RETRY_NANOS))) {
            return false;
        }
        if (checks.size() >= SENDERS_MAX) {
            checks.values().removeIf(check -> check.related.isDone());
        }
        if (checks.size() < SENDERS_MAX) {
            ClusterMember sender = new ClusterMember(id, peerUrls, false, "", List.of());
            checks.put(id, new Check(sender, clock.nanos(), knowsAnotherMember(sender)));
        }
        return true;
    }

    /** Returns whether Raft may get a message. */
    boolean admits(Message message) {
        if (isKnown(message.from())) {
            return true;
        }
        Check check = check(message.from());
        if (check != null && check.found(false)) {
            String what = describe(check.sender);
            log.waitingFor(what);
            if (message.type() == MessageType.APP || message.type() == MessageType.HEARTBEAT) {
                other.called(check.sender, true, what);
            }
        }
        return check != null && check.found(true);
    }

    private static String describe(ClusterMember sender) {
        return "member " + MemberIds.hex(sender.id()) + " at " + String.join(",", sender.peerUrls())
                + " belongs to a cluster with this member's IDs but another history. This member has bootstrapped a second cluster after it lost its data, or it was restored or forced while the first one ran";
    }

    private boolean isKnown(long id) {
        return !active || membership.member(id) != null || logged.contains(id);
    }

    private synchronized @Nullable Check check(long id) {
        return checks.get(id);
    }

    private CompletableFuture<Optional<Boolean>> knowsAnotherMember(ClusterMember sender) {
        List<Long> others = Stream.concat(membership.members().stream().map(ClusterMember::id), logged.stream())
                .filter(id -> id != self && !membership.removed(id))
                .distinct()
                .toList();
        if (others.isEmpty()) {
            return CompletableFuture.completedFuture(Optional.of(false));
        }
        CompletableFuture<Optional<Boolean>> knows = inquiry.ask(
                sender,
                MemberInquiry.Question.of("/members"),
                MemberInquiry.Reading.ofGood(response -> lists(response, others)));
        for (long id : others) {
            knows = knows.thenCompose(
                    known -> known.orElse(true) ? CompletableFuture.completedFuture(known) : hasRemoved(sender, id));
        }
        return knows;
    }

    private static Optional<Boolean> lists(PeerResponse response, List<Long> ids) {
        try {
            return Optional.of(MembershipJson.parseMembers(new String(response.body(), UTF_8)).stream()
                    .anyMatch(member -> ids.contains(member.id())));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Only the refusal of a stream tells that. The request names no recipient, so it can never open one. */
    private CompletableFuture<Optional<Boolean>> hasRemoved(ClusterMember sender, long id) {
        Map<String, String> headers =
                Map.of("X-Server-Version", membership.versions().own().version().toString());
        return inquiry.ask(
                sender,
                new MemberInquiry.Question("/raft/stream/message/" + MemberIds.hex(id), headers, new byte[0]),
                (url, response, failure) -> Optional.ofNullable(response).map(answer -> answer.status() == GONE));
    }
}
