package dev.quoin.discovery.join;

import dev.quoin.api.discovery.DiscoveryException;
import dev.quoin.gocompat.net.EtcdUrls;
import dev.quoin.rpc.etcdserverpb.Member;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The joining member, and how it relates to the cluster's members. */
record Newcomer(String name, List<String> peerUrls) {
    Newcomer {
        peerUrls = peerUrls.stream().map(EtcdUrls::normalized).toList();
    }

    /** Returns whether a member was added for these very URLs and has never served, so that the newcomer may take its ID. */
    boolean isAwaitedAs(Member member) {
        return member.getClientURLsCount() == 0
                && (member.getName().isEmpty() || member.getName().equals(name))
                && Set.copyOf(member.getPeerURLsList()).equals(Set.copyOf(peerUrls));
    }

    /** Returns whether another member has this one's name. */
    boolean isRival(Member member) {
        return !isAwaitedAs(member) && member.getName().equals(name);
    }

    /** Throws for the conflicts that no membership change would resolve. */
    void checkAgainst(List<Member> members) throws DiscoveryException {
        List<Member> others =
                members.stream().filter(member -> !isAwaitedAs(member)).toList();
        for (Member other : others) {
            if (!other.getName().equals(name) && !Collections.disjoint(other.getPeerURLsList(), peerUrls)) {
                throw Addition.failure(
                        describe(other) + " has this member's peer URL; choose another URL, or remove that member");
            }
        }
        if (peerUrls.stream().allMatch(EtcdUrls::isLocal)
                && others.stream()
                        .flatMap(other -> other.getPeerURLsList().stream())
                        .noneMatch(EtcdUrls::isLocal)) {
            throw Addition.failure("the other members cannot reach " + String.join(",", peerUrls)
                    + "; set --initial-advertise-peer-urls and --listen-peer-urls to this machine's address");
        }
        if (others.stream().filter(this::isRival).count() > 1) {
            throw Addition.failure("it has several members named " + name + "; choose another name");
        }
    }

    /** Formats {@code --initial-cluster}. The others go by their IDs, because their names may be empty or equal. */
    String initialCluster(List<Member> members, Predicate<Member> own) {
        return members.stream()
                .flatMap(member -> member.getPeerURLsList().stream()
                        .map(url -> (own.test(member) ? name : Long.toHexString(member.getID())) + "=" + url))
                .collect(Collectors.joining(","));
    }

    static String describe(Member member) {
        return "member " + Long.toHexString(member.getID()) + " ("
                + (member.getName().isEmpty() ? "not started" : member.getName()) + ", "
                + String.join(",", member.getPeerURLsList()) + ")";
    }
}
