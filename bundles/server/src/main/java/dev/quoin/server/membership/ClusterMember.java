package dev.quoin.server.membership;

import java.util.Collection;
import java.util.List;
import java.util.Set;

/**
 * A member of the cluster.
 *
 * @param peerUrls where other members reach it
 * @param learner whether it does not vote
 * @param name its name; empty until it has published itself
 * @param clientUrls where clients reach it; empty until it has published itself
 */
public record ClusterMember(long id, List<String> peerUrls, boolean learner, String name, List<String> clientUrls) {

    public ClusterMember {
        peerUrls = List.copyOf(peerUrls);
        clientUrls = List.copyOf(clientUrls);
    }

    /** Whether it has published itself, which is what etcd takes for having been started. */
    public boolean started() {
        return !name.isEmpty();
    }

    /** Returns whether these are its peer URLs, in any order. */
    public boolean isAt(Collection<String> urls) {
        return Set.copyOf(peerUrls).equals(Set.copyOf(urls));
    }

    /** Names the member in a message. */
    public String describe() {
        return "member " + MemberIds.hex(id) + " (" + (started() ? name : "not started") + ", "
                + String.join(",", peerUrls) + ")";
    }

    ClusterMember withAttributes(String newName, List<String> newClientUrls) {
        return new ClusterMember(id, peerUrls, learner, newName, newClientUrls);
    }

    ClusterMember withRaftAttributes(List<String> newPeerUrls, boolean isLearner) {
        return new ClusterMember(id, newPeerUrls, isLearner, name, clientUrls);
    }
}
