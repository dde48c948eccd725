package dev.quoin.server.admission;

import dev.quoin.gocompat.net.EtcdUrls;
import dev.quoin.server.admission.Histories.Relation;
import dev.quoin.server.admission.View.Mode;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.PeerUrls;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The part of the {@link Planner} that keeps a member's recorded peer URLs current (D14). The member proposes the change itself, over the
 * connections that it has opened, so it needs no credentials, and the leader may be etcd.
 *
 * <p>A member with {@code --join} leaves its recorded URL alone for as long as that still leads to it. Before it
 * records a new one, it has another member connect to that URL, unless all others are etcd.
 * If the same member still runs at the former URL, the new process exits, or with {@code --join-replace} sets its data
 * aside and waits.
 */
final class Addresses {
    private Addresses() {}

    static Optional<Step> update(View view) {
        PeerState own = view.own();
        List<PeerState> peers = view.states(Relation.SAME);
        // A member that needs a snapshot catches up only after the leader has its address.
        PeerState source = own.isCaughtUp()
                ? own
                : peers.stream().filter(PeerState::leads).findFirst().orElse(own);
        ClusterMember entry = source.member(own.id());
        List<String> advertised = own.self().peerUrls();
        if (entry == null || entry.isAt(advertised) || (view.mode() != Mode.LIST && works(view, entry))) {
            return Optional.empty();
        }
        List<ClusterMember> others = source.members().stream()
                .filter(other -> other.id() != entry.id())
                .toList();
        List<ClusterMember> holders = others.stream()
                .filter(other -> !Collections.disjoint(other.peerUrls(), advertised))
                .toList();
        List<String> urls = spelledBeside(others, advertised);
        boolean areRemote = !others.isEmpty() && urlsOf(others).stream().noneMatch(EtcdUrls::isLocal);
        if ((areRemote && advertised.stream().allMatch(EtcdUrls::isLocal))
                || !PeerUrls.valid(advertised, own.clusterVersion())) {
            return Optional.of(Obstacle.UNUSABLE_URL.with(String.join(",", advertised)));
        } else if (!holders.isEmpty() && (view.mode() != Mode.LIST || entry.isAt(urls))) {
            // A holder that runs is about to announce another URL. A silent one may stay until the lists have changed.
            boolean waits = view.mode() != Mode.LIST || holders.stream().anyMatch(view::hears);
            return waits ? Optional.of(Obstacle.URL_IN_USE.with(Advice.describe(holders))) : Optional.empty();
        } else if (own.leader() == 0) {
            return Optional.of(Obstacle.NOT_CAUGHT_UP.with());
        }
        List<String> witnesses = peers.isEmpty()
                ? urlsOf(view.members(
                        other -> other.id() != own.id() && view.link(other).connected()))
                : peers.stream().map(view::urlOf).toList();
        String problem = "the cluster has this member at " + String.join(",", entry.peerUrls()) + ", and not at "
                + String.join(",", advertised);
        return Optional.of(new Step.Announce(
                new ClusterMember(own.id(), urls, entry.learner(), "", List.of()), witnesses, problem));
    }

    /** With {@code --join}, URLs that work are left alone: an operator may have set them, since etcd reads the flag only at the first start. */
    private static boolean works(View view, ClusterMember entry) {
        return isReached(view) || entry.peerUrls().stream().anyMatch(url -> view.leadsTo(url, view.own()));
    }

    static boolean isReached(View view) {
        return !view.members(other -> view.link(other).dialsIn()).isEmpty();
    }

    static List<String> urlsOf(List<ClusterMember> members) {
        return members.stream().flatMap(member -> member.peerUrls().stream()).toList();
    }

    /** No two members may have the same URL. A leading zero in the port leads to the same address until its former holder has gone. */
    static List<String> spelledBeside(List<ClusterMember> others, List<String> urls) {
        List<String> taken = urlsOf(others);
        return urls.stream()
                .map(url -> taken.contains(url) ? respelled(url) : url)
                .toList();
    }

    /** Returns whether a member has a URL in either spelling. */
    static boolean has(ClusterMember member, String url) {
        return member.peerUrls().contains(url) || member.peerUrls().contains(respelled(url));
    }

    private static String respelled(String url) {
        return url.replaceFirst(":(\\d+)$", ":0$1");
    }
}
