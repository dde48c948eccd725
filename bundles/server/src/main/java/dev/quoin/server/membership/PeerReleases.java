package dev.quoin.server.membership;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;

/** Asks each other member for its {@link PeerSoftware}, and tells {@link Releases}. Any thread. */
public final class PeerReleases {
    private static final long RETRY_NANOS = 1_000_000_000;

    private final long self;
    private final Membership membership;
    private final MemberInquiry inquiry;
    private final LongUnaryOperator activeSince;
    private final LongSupplier nanos;
    private final Releases releases;
    private final Map<Long, Peer> peers = new ConcurrentHashMap<>();
    private final Set<Long> asking = ConcurrentHashMap.newKeySet();

    /** @param settled whether it need not be asked again until it reconnects */
    private record Peer(boolean settled, long activeSince, long askedAt) {}

    /** @param activeSince since when a member is connected: one that has reconnected may run another release */
    public PeerReleases(
            long self,
            Membership membership,
            MemberInquiry inquiry,
            LongUnaryOperator activeSince,
            LongSupplier nanos,
            Releases releases) {
        this.releases = releases;
        this.nanos = nanos;
        this.activeSince = activeSince;
        this.self = self;
        this.membership = membership;
        this.inquiry = inquiry;
    }

    /** Asks a member when it connects, and then once a second until it answers. Does not block. */
    public void poll() {
        releases.retain(id -> membership.members().stream().anyMatch(member -> member.id() == id));
        for (ClusterMember member : membership.members()) {
            long id = member.id();
            long since = activeSince.applyAsLong(id);
            long now = nanos.getAsLong();
            Peer last = peers.get(id);
            boolean due = last == null
                    || last.activeSince() != since
                    || (!last.settled() && now - last.askedAt() >= RETRY_NANOS);
            if (id != self && due && since != 0 && asking.add(id)) {
                var unused = PeerSoftware.ask(inquiry, member).thenAccept(answer -> {
                    answer.ifPresent(software -> releases.answered(id, software));
                    peers.put(id, new Peer(answer.isPresent(), since, now));
                    asking.remove(id);
                });
            }
        }
    }
}
