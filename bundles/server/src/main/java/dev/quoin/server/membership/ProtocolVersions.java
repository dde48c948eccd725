package dev.quoin.server.membership;

import dev.quoin.api.peer.PeerResponse;
import dev.quoin.server.membership.MemberInquiry.Question;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The version of Quoin's own peer protocol that each other member speaks, for rolling upgrades. Any thread.
 *
 * <p>A member announces its version in {@link #HEADER} when it is asked for {@code /quoin/hash} without an index, which every
 * release refuses with status 400. Releases that send no header speak {@link #FIRST}, and etcd answers 404.
 */
public final class ProtocolVersions {
    public static final String HEADER = "x-quoin-protocol";

    /** Accepts only a simple token that names the entry of its own login. */
    public static final int FIRST = 1;

    /** Also accepts a simple token that names the entry before its login, as etcd does from 3.5 on. */
    public static final int CURRENT = 2;

    /** A member of etcd, or one that has not answered yet. */
    private static final int NONE = 0;

    private static final Question QUESTION = Question.of("/quoin/hash");
    private static final int BAD_REQUEST = 400;
    private static final int NOT_FOUND = 404;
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
    private record Peer(int version, boolean settled, long activeSince, long askedAt) {}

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
        return membership.members().stream().anyMatch(member -> lastVersion(member.id()) == version);
    }

    /** Whether a member has answered as etcd does. */
    public boolean runsEtcd(long id) {
        Peer peer = peers.get(id);
        return peer != null && peer.settled() && peer.version() == NONE;
    }

    private int lastVersion(long id) {
        Peer peer = peers.get(id);
        return peer == null ? NONE : peer.version();
    }

    /** Asks a member when it connects, and then once a second while it is silent or speaks {@link #FIRST}. Does not block. */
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
                var unused = inquiry.ask(member, QUESTION, (url, response, failure) -> read(id, response))
                        .thenAccept(answer -> {
                            int version = answer.orElseGet(() -> lastVersion(id));
                            peers.put(id, new Peer(version, answer.isPresent() && version != FIRST, since, now));
                            asking.remove(id);
                        });
            }
        }
    }

    private Optional<Integer> read(long id, @Nullable PeerResponse response) {
        Optional<Integer> version = announced(response);
        if (response != null && version.isPresent()) {
            releases.answered(id, response);
        }
        return version;
    }

    /** Empty for any other status, which a member that is starting or stopping may give. */
    private static Optional<Integer> announced(@Nullable PeerResponse response) {
        if (response == null || response.status() != BAD_REQUEST) {
            return response != null && response.status() == NOT_FOUND ? Optional.of(NONE) : Optional.empty();
        }
        return Optional.of(response.headers().getOrDefault(HEADER, Integer.toString(FIRST)))
                .filter(version -> version.matches("\\d{1,9}"))
                .map(Integer::valueOf);
    }
}
