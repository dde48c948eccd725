package dev.quoin.server.membership;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;

/** Keeps the {@link PeerSoftware} of each other member, for rolling upgrades. Any thread. */
public final class ProtocolVersions {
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
    private record Peer(Optional<PeerSoftware> software, boolean settled, long activeSince, long askedAt) {}

    /** @param activeSince since when a member is connected: one that has reconnected may run another release */
    public ProtocolVersions(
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

    /** Whether the last answer of any member gave this version. */
    public boolean anyAt(int version) {
        return membership.members().stream()
                .anyMatch(member -> last(member.id())
                        .filter(software -> software.protocol() == version)
                        .isPresent());
    }

    /** Whether a member has answered as etcd does. */
    public boolean runsEtcd(long id) {
        Peer peer = peers.get(id);
        return peer != null
                && peer.settled()
                && peer.software().filter(PeerSoftware::isEtcd).isPresent();
    }

    private Optional<PeerSoftware> last(long id) {
        Peer peer = peers.get(id);
        return peer == null ? Optional.empty() : peer.software();
    }

    /** Asks a member when it connects, and then once a second while it is silent or speaks the first protocol. Does not block. */
    public void poll() {
        poll(true);
    }

    /** Like {@link #poll}, but leaves out the members that are not connected. */
    public void pollConnected() {
        poll(false);
    }

    private void poll(boolean unconnectedToo) {
        releases.retain(id -> membership.members().stream().anyMatch(member -> member.id() == id));
        for (ClusterMember member : membership.members()) {
            long id = member.id();
            long since = activeSince.applyAsLong(id);
            long now = nanos.getAsLong();
            Peer last = peers.get(id);
            boolean due = last == null
                    || last.activeSince() != since
                    || (!last.settled() && now - last.askedAt() >= RETRY_NANOS);
            if (id != self && due && (since != 0 || unconnectedToo) && asking.add(id)) {
                var unused = PeerSoftware.ask(inquiry, member).thenAccept(answer -> {
                    answer.ifPresent(software -> releases.answered(id, software));
                    boolean settled = answer.isPresent() && answer.get().protocol() != PeerSoftware.FIRST_PROTOCOL;
                    peers.put(id, new Peer(answer.or(() -> last(id)), settled, since, now));
                    asking.remove(id);
                });
            }
        }
    }
}
