package dev.quoin.server.membership;

import dev.quoin.api.peer.PeerResponse;
import dev.quoin.server.membership.MemberInquiry.Question;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongUnaryOperator;

/**
 * Finds the members that still run Quoin's release {@code a66e5eef} during a rolling upgrade. They refuse a request for
 * {@code /quoin/hash} without an index as later releases do, but without {@link #HEADER}; etcd answers 404. Any thread.
 */
public final class EarlierReleasePeers {

    /** Marks the refusal of a later release. */
    public static final String HEADER = "x-quoin-protocol";

    private static final Question QUESTION = Question.of("/quoin/hash");
    private static final int BAD_REQUEST = 400;
    private static final int NOT_FOUND = 404;

    private final long self;
    private final Membership membership;
    private final MemberInquiry inquiry;
    private final LongUnaryOperator activeSince;
    private final Map<Long, Answer> answers = new ConcurrentHashMap<>();
    private final Set<Long> asking = ConcurrentHashMap.newKeySet();

    private record Answer(boolean earlier, long activeSince) {}

    /** @param activeSince since when a member is connected: one that has reconnected may run another release */
    public EarlierReleasePeers(long self, Membership membership, MemberInquiry inquiry, LongUnaryOperator activeSince) {
        this.activeSince = activeSince;
        this.self = self;
        this.membership = membership;
        this.inquiry = inquiry;
    }

    /** Whether a member's last answer was that of the earlier release. */
    public boolean any() {
        return membership.members().stream()
                .map(member -> answers.get(member.id()))
                .anyMatch(answer -> answer != null && answer.earlier());
    }

    /** Asks the members that have not answered since they connected, and those of the earlier release. Does not block. */
    @SuppressWarnings("FutureReturnValueIgnored") // an inquiry never fails
    public void poll() {
        for (ClusterMember member : membership.members()) {
            long id = member.id();
            long since = activeSince.applyAsLong(id);
            Answer last = answers.get(id);
            boolean due = last == null || last.earlier() || last.activeSince() != since;
            if (id != self && due && asking.add(id)) {
                inquiry.<Boolean>ask(
                                member,
                                QUESTION,
                                (url, response, failure) ->
                                        Optional.ofNullable(response).flatMap(EarlierReleasePeers::isEarlier))
                        .thenAccept(answer -> {
                            answer.ifPresent(earlier -> answers.put(id, new Answer(earlier, since)));
                            asking.remove(id);
                        });
            }
        }
    }

    /** Empty for any other status, which a member that is starting or stopping may give. */
    private static Optional<Boolean> isEarlier(PeerResponse response) {
        return switch (response.status()) {
            case BAD_REQUEST -> Optional.of(!response.headers().containsKey(HEADER));
            case NOT_FOUND -> Optional.of(false);
            default -> Optional.empty();
        };
    }
}
