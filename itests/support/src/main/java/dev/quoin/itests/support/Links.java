package dev.quoin.itests.support;

import java.io.Closeable;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * What each directed link lets through. A link is named by its two members; bytes from one to the other go over connections
 * that either of them has dialed. Any thread.
 *
 * <p>Latency and bandwidth apply to open connections too. A connection has up to 4 MiB in flight in each direction, and
 * a new one takes a round trip for its handshake. The connections of a link share its bandwidth in turns. Packet loss
 * and TCP's slow start are not modelled.
 */
public final class Links {

    /** What befalls the bytes of a link. */
    public enum Fate {
        /** They go through. */
        OPEN,
        /** They wait, as lost packets do that TCP sends again when it can: the other end sees silence. */
        HELD,
        /** Its connections are closed, and so is each new one. */
        CUT
    }

    private record Route(String from, String to) {}

    private final Map<Route, Fate> fates = new HashMap<>();
    private final Map<Route, Link> links = new HashMap<>();
    private final Map<Route, Set<Closeable>> connections = new HashMap<>();
    private Duration defaultLatency = Duration.ZERO;
    private volatile boolean forwardsRefusals;

    /** Changes one direction. */
    public void set(String from, String to, Fate fate) {
        Set<Closeable> closing = Set.of();
        synchronized (this) {
            Route link = new Route(from, to);
            fates.put(link, fate);
            if (fate == Fate.CUT) {
                closing = new HashSet<>(connections.getOrDefault(link, Set.of()));
            }
        }
        closing.forEach(PeerProxy::closeQuietly);
        link(from, to).hold(fate == Fate.HELD);
    }

    /** Changes both directions between two members. */
    public void setBoth(String one, String other, Fate fate) {
        set(one, other, fate);
        set(other, one, fate);
    }

    /** Sets the latency of one direction. */
    public void delay(String from, String to, long millis) {
        link(from, to).latency(Duration.ofMillis(millis));
    }

    /** Sets the round-trip time between two members. A new connection takes one round trip more. */
    public void roundTrip(String one, String other, Duration time) {
        link(one, other).latency(time.dividedBy(2));
        link(other, one).latency(time.dividedBy(2));
    }

    /** Sets the round-trip time between all members, including those that join later. */
    public synchronized void roundTrip(Duration time) {
        defaultLatency = time.dividedBy(2);
        links.values().forEach(link -> link.latency(defaultLatency));
    }

    /** Limits the bandwidth that the connections between two members share in each direction; 0 means no limit. */
    public void bandwidth(String one, String other, long bitsPerSecond) {
        link(one, other).bandwidth(bitsPerSecond);
        link(other, one).bandwidth(bitsPerSecond);
    }

    /** Makes a member's peer URL refuse connections while the member does not listen. By default they are accepted and closed. */
    public void forwardRefusals() {
        forwardsRefusals = true;
    }

    boolean forwardsRefusals() {
        return forwardsRefusals;
    }

    /** Opens all links, and removes their latencies and bandwidth limits. */
    public synchronized void heal() {
        fates.clear();
        roundTrip(Duration.ZERO);
        for (Link link : links.values()) {
            link.bandwidth(0);
            link.hold(false);
        }
    }

    /** Takes a new connection in, for both its directions; false if it must not be. */
    synchronized boolean admit(String one, String other, Closeable connection) {
        Route there = new Route(one, other);
        Route back = new Route(other, one);
        if (fate(there) == Fate.CUT || fate(back) == Fate.CUT) {
            return false;
        }
        connections.computeIfAbsent(there, key -> new HashSet<>()).add(connection);
        connections.computeIfAbsent(back, key -> new HashSet<>()).add(connection);
        return true;
    }

    /** Forgets a connection that has ended. */
    synchronized void dismiss(String one, String other, Closeable connection) {
        connections.getOrDefault(new Route(one, other), new HashSet<>()).remove(connection);
        connections.getOrDefault(new Route(other, one), new HashSet<>()).remove(connection);
    }

    synchronized Link link(String from, String to) {
        return links.computeIfAbsent(new Route(from, to), route -> {
            Link link = new Link();
            link.latency(defaultLatency);
            return link;
        });
    }

    private Fate fate(Route link) {
        return fates.getOrDefault(link, Fate.OPEN);
    }
}
