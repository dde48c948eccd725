package dev.quoin.server.admission;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.api.raft.ConfChange;
import dev.quoin.api.raft.ConfChangeType;
import dev.quoin.api.server.MemberException;
import dev.quoin.gocompat.net.EtcdUrls;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.MembershipJson;
import dev.quoin.server.membership.PeerUrls;
import dev.quoin.server.proposal.Proposals;
import dev.quoin.server.service.MemberContext;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the cluster a member's new peer URLs, once another member has reached it there. The member proposes the change itself, over the connections that it has opened, so it needs
 * no credentials, and the leader may be etcd. Any thread.
 */
final class OwnAddress {
    private static final Logger LOG = LoggerFactory.getLogger(OwnAddress.class);

    private final MemberContext member;
    private final Proposals proposals;
    private final OwnState own;
    private final Departures departures;
    private final ReachCheck reach;
    private final List<String> advertised;

    /** Recorded URLs that differ from the advertised ones, but lead to this process. */
    private volatile List<String> working = List.of();

    private volatile String obstacle = "it is telling the cluster";

    OwnAddress(MemberContext member, Proposals proposals, OwnState own, Departures departures, ReachCheck reach) {
        this.reach = reach;
        this.member = member;
        this.proposals = proposals;
        this.own = own;
        this.departures = departures;
        advertised = member.options().advertisePeerUrls();
    }

    /** Returns why the other members could not find this one after a restart, or the empty string. */
    String problem(ClusterMember recorded) {
        String urls = String.join(",", recorded.peerUrls());
        if (isOutdated(recorded)) {
            return "the cluster has this member at " + urls + ", and not at " + String.join(",", advertised) + ": "
                    + obstacle;
        }
        return member.options().isListed() && member.membership().voters().size() > 1 && !isReached()
                ? "no other member connects to " + urls
                : "";
    }

    /** With {@code --join}, URLs that work are left alone: an operator may have set them, since etcd reads the flag only at the first start. */
    private boolean isOutdated(ClusterMember recorded) {
        return !recorded.isAt(advertised) && (member.options().isListed() || !(recorded.isAt(working) || isReached()));
    }

    private boolean isReached() {
        return member.membership().members().stream()
                .anyMatch(
                        other -> other.id() != member.id() && member.transport().isReachedBy(other.id()));
    }

    /** Makes one attempt if the entry of this member among {@code members} is outdated. {@code peers} are the listed members that have answered. */
    CompletableFuture<Void> update(List<ClusterMember> members, List<PeerState> peers) {
        ClusterMember recorded = members.stream()
                .filter(each -> each.id() == member.id())
                .findFirst()
                .orElse(null);
        if (recorded == null || !isOutdated(recorded) || member.loop().leader() == 0) {
            return CompletableFuture.allOf();
        }
        return own.survey().states(recorded.peerUrls(), member.id()).thenCompose(states -> {
            for (PeerState state : states) {
                if (own.isThisProcess(state)) {
                    working = recorded.peerUrls();
                } else if (state.runs(member.clusterId(), member.id()) && isCopyOf(state)) {
                    departures.obsolete(ObsoleteData.duplicateOf(state));
                    return CompletableFuture.allOf();
                }
            }
            return isOutdated(recorded) ? checkAndPropose(recorded, members, peers) : CompletableFuture.allOf();
        });
    }

    /** Processes that this member's list names are left to {@link Standing}. */
    private boolean isCopyOf(PeerState other) {
        return !member.options().isListed()
                || other.self().name().equals(member.options().name());
    }

    private CompletableFuture<Void> checkAndPropose(
            ClusterMember recorded, List<ClusterMember> members, List<PeerState> peers) {
        List<ClusterMember> others =
                members.stream().filter(other -> other.id() != member.id()).toList();
        List<String> otherUrls =
                others.stream().flatMap(other -> other.peerUrls().stream()).toList();
        if (!isUsableBeside(otherUrls)) {
            obstacle = "the other members could not use that; correct --initial-advertise-peer-urls";
            return CompletableFuture.allOf();
        }
        List<String> asked = peers.stream()
                .flatMap(peer ->
                        Stream.ofNullable(own.listedUrls().get(peer.self().name())))
                .toList();
        if (asked.isEmpty()) {
            asked = others.stream()
                    .filter(other -> member.transport().activeSince(other.id()) != 0)
                    .flatMap(other -> other.peerUrls().stream())
                    .toList();
        }
        return reach.ask(asked).thenRun(() -> propose(recorded, otherUrls)).exceptionally(failure -> {
            obstacle = PeerSurvey.text(failure);
            return null;
        });
    }

    /** The next attempt does not wait for the outcome, because Raft silently drops a change while that of another member is pending. */
    private void propose(ClusterMember recorded, List<String> otherUrls) {
        List<String> urls = advertised.stream()
                .map(url -> otherUrls.contains(url) ? respelled(url) : url)
                .toList();
        if (!urls.equals(advertised)) {
            obstacle = "another member still has that URL; start it elsewhere, or remove it";
            if (!member.options().isListed() || recorded.isAt(urls)) {
                return;
            }
        }
        LOG.atInfo()
                .addKeyValue("from", recorded.peerUrls())
                .addKeyValue("to", urls)
                .log("telling the cluster this member's new peer URLs");
        byte[] context = MembershipJson.member(new ClusterMember(member.id(), urls, recorded.learner(), "", List.of()))
                .getBytes(UTF_8);

        proposals.propose(
                proposal -> ConfChange.single(proposal, ConfChangeType.UPDATE_NODE, member.id(), context), outcome -> {
                    MemberException failure = outcome.failure();
                    if (failure != null) {
                        obstacle = failure.text();
                    }
                });
    }

    /**
     * No two members may have the same URL, so two that have swapped their addresses would wait for each other. A leading zero in the port
     * leads to the same address, and frees the former URL meanwhile.
     */
    private static String respelled(String url) {
        return url.replaceFirst(":(\\d+)$", ":0$1");
    }

    private boolean isUsableBeside(List<String> otherUrls) {
        boolean loopback = advertised.stream().allMatch(EtcdUrls::isLocal)
                && otherUrls.stream().noneMatch(EtcdUrls::isLocal);
        return (!loopback || otherUrls.isEmpty())
                && PeerUrls.valid(advertised, member.membership().clusterVersion());
    }
}
