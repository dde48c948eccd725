package dev.quoin.server.admission;

import dev.quoin.gocompat.net.EtcdUrls;
import dev.quoin.server.admission.Histories.Relation;
import dev.quoin.server.admission.PeerSurvey.Answer;
import dev.quoin.server.admission.View.Mode;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.PeerUrls;
import java.util.List;
import java.util.Optional;

/**
 * The part of the {@link Planner} that keeps a member's recorded peer URLs current (D10). The member proposes the change itself, over the
 * connections that it has opened, so it needs no credentials, and the leader may be etcd.
 */
final class Addresses {
    private Addresses() {}

    static Optional<Step> update(View view) {
        PeerState own = view.own();
        ClusterMember entry = ownEntry(view).orElse(null);
        if (entry == null || !hasMoved(view)) {
            return Optional.empty();
        }
        List<String> advertised = own.self().peerUrls();
        List<ClusterMember> others =
                members(view).stream().filter(other -> other.id() != own.id()).toList();
        List<String> taken =
                others.stream().flatMap(other -> other.peerUrls().stream()).toList();
        boolean isLocal = advertised.stream().allMatch(EtcdUrls::isLocal)
                && !taken.isEmpty()
                && taken.stream().noneMatch(EtcdUrls::isLocal);
        if (isLocal || !PeerUrls.valid(advertised, own.clusterVersion())) {
            return Optional.of(Obstacle.UNUSABLE_URL.with(String.join(",", advertised)));
        }
        List<String> urls = spelledBeside(others, advertised);
        Optional<ClusterMember> holder = others.stream()
                .filter(other -> other.peerUrls().stream().anyMatch(advertised::contains))
                .findFirst();
        if (holder.isPresent() && (view.mode() == Mode.JOIN || entry.isAt(urls))) {
            // A holder that runs is about to announce another URL. A silent one may stay until the lists have changed.
            return holder.filter(other -> view.mode() == Mode.JOIN || view.hears(other))
                    .map(other -> Obstacle.URL_IN_USE.with(other.describe()));
        } else if (own.leader() == 0) {
            return Optional.of(Obstacle.NOT_CAUGHT_UP.with());
        }
        String problem = "the cluster has this member at " + String.join(",", entry.peerUrls()) + ", and not at "
                + String.join(",", advertised);
        return Optional.of(new Step.Announce(
                new ClusterMember(own.id(), urls, entry.learner(), "", List.of()), witnesses(view, others), problem));
    }

    /** With {@code --join}, URLs that work are left alone: an operator may have set them, since etcd reads the flag only at the first start. */
    static boolean hasMoved(View view) {
        return ownEntry(view)
                .filter(entry -> !entry.isAt(view.own().self().peerUrls()))
                .filter(entry -> view.mode() == Mode.LIST
                        || (view.links().reachedBy().isEmpty()
                                && view.answersAt(entry.peerUrls())
                                        .flatMap(answer -> answer.state().stream())
                                        .noneMatch(view.own()::isSameProcessAs)))
                .isPresent();
    }

    static Optional<ClusterMember> ownEntry(View view) {
        return members(view).stream()
                .filter(each -> each.id() == view.own().id())
                .findFirst();
    }

    /** A member that needs a snapshot catches up only after the leader has its address, so it goes by the leader's members until then. */
    private static List<ClusterMember> members(View view) {
        PeerState own = view.own();
        List<ClusterMember> local =
                own.member(own.id()).isPresent() ? own.members() : view.memory().joining();
        return view.states(Relation.SAME).stream()
                .filter(other -> other.leads() && !own.isCaughtUp())
                .findFirst()
                .map(PeerState::members)
                .orElse(local);
    }

    private static List<String> witnesses(View view, List<ClusterMember> others) {
        List<String> answering = view.answers().stream()
                .filter(answer -> answer.state()
                        .filter(state -> view.relation(state) == Relation.SAME)
                        .isPresent())
                .map(Answer::url)
                .toList();
        return answering.isEmpty()
                ? others.stream()
                        .filter(view::isConnected)
                        .flatMap(other -> other.peerUrls().stream())
                        .toList()
                : answering;
    }

    /**
     * No two members may have the same URL, so a member would wait for the former holder of its address. A leading zero in the port leads to
     * the same address meanwhile.
     */
    static List<String> spelledBeside(List<ClusterMember> others, List<String> urls) {
        return urls.stream()
                .map(url -> others.stream().anyMatch(other -> other.peerUrls().contains(url)) ? respelled(url) : url)
                .toList();
    }

    /** Returns whether a member has a URL in either spelling. */
    static boolean has(ClusterMember member, String url) {
        return member.peerUrls().contains(url) || member.peerUrls().contains(respelled(url));
    }

    private static String respelled(String url) {
        int port = url.lastIndexOf(':') + 1;
        return url.substring(0, port) + "0" + url.substring(port);
    }
}
