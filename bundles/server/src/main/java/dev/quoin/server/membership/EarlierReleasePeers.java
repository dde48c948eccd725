package dev.quoin.server.membership;

import dev.quoin.api.peer.PeerResponse;
import dev.quoin.server.membership.MemberInquiry.Question;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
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
    private static final long RETRY_NANOS = 1_000_000_000;

    private final long self;
    private final Membership membership;
    private final MemberInquiry inquiry;
    private final LongUnaryOperator activeSince;
    private final LongSupplier nanos;
    private final Map<Long, Peer> peers = new ConcurrentHashMap<>();
    private final Set<Long> asking = ConcurrentHashMap.newKeySet();

    /** @param settled whether it need not be asked again until it reconnects */
    private record Peer(boolean earlier, boolean settled, long activeSince, long askedAt) {}

    /** @param activeSince since when a member is connected: one that has reconnected may run another release */
    public EarlierReleasePeers(
            long self,
            Membership membership,
            MemberInquiry inquiry,
            LongUnaryOperator activeSince,
            LongSupplier nanos) {
        this.nanos = nanos;
        this.activeSince = activeSince;
        this.self = self;
        this.membership = membership;
        this.inquiry = inquiry;
    }

    /** Whether a member's last answer was that of the earlier release. */
    public boolean any() {
        return membership.members().stream().anyMatch(member -> wasEarlier(member.id()));
    }

    private boolean wasEarlier(long id) {
        Peer peer = peers.get(id);
        return peer != null && peer.earlier();
    }

    /** Asks a member when it connects, and then once a second while it is silent or of the earlier release. Does not block. */
    @SuppressWarnings("FutureReturnValueIgnored") // an inquiry never fails
    public void poll() {
        for (ClusterMember member : membership.members()) {
            long id = member.id();
            long since = activeSince.applyAsLong(id);
            long now = nanos.getAsLong();
            Peer last = peers.get(id);
            boolean due = last == null
                    || last.activeSince() != since
                    || (!last.settled() && now - last.askedAt() >= RETRY_NANOS);
            if (id != self && due && asking.add(id)) {
                inquiry.<Boolean>ask(
                                member,
                                QUESTION,
                                (url, response, failure) ->
                                        Optional.ofNullable(response).flatMap(EarlierReleasePeers::isEarlier))
                        .thenAccept(answer -> {
                            boolean earlier = answer.orElseGet(() -> wasEarlier(id));
                            peers.put(id, new Peer(earlier, answer.isPresent() && !earlier, since, now));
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
