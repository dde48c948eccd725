package dev.quoin.server.admission;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.Removal;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a process reports about itself at {@link #PATH} on its peer port, also before it has data.
 *
 * @param token its {@code --initial-cluster-token}
 * @param process distinguishes two processes that have the same member ID
 * @param clusterId in the phase {@code EMPTY}, the cluster that it is prepared to bootstrap, or 0
 * @param founders the members with which it has bootstrapped its cluster from {@code --members}, if it has
 * @param removal what it knows about the member whose ID the request has named
 */
public record PeerState(
        ClusterMember self,
        String token,
        Phase phase,
        long process,
        long clusterId,
        String clusterVersion,
        long leader,
        List<ClusterMember> members,
        List<ClusterMember> founders,
        Removal removal) {
    public static final String PATH = "/quoin/member";

    private static final Gson GSON = new Gson();

    /** The names are sent between members. */
    public enum Phase {
        /** It has no data, and looks for its cluster. */
        EMPTY,
        /** It takes part in Raft, but admits nobody: it does not serve yet, is a learner, or has no {@code --members}. */
        RUNNING,
        /** It answers {@link PeerSurvey#askToJoin}. */
        ADMITTING
    }

    public PeerState {
        // Gson passes null for a missing field.
        Stream.of(self.name(), token, phase, clusterVersion, removal).forEach(Objects::requireNonNull);
        members = List.copyOf(members);
        founders = List.copyOf(founders);
    }

    public static PeerState empty(ClusterMember self, String token, long proposedClusterId) {
        return new PeerState(self, token, Phase.EMPTY, 0, proposedClusterId, "", 0, List.of(), List.of(), Removal.NONE);
    }

    /** Returns empty for anything but the JSON of {@link #json}. Unknown fields are ignored. */
    public static Optional<PeerState> parse(byte[] body) {
        try {
            return Optional.ofNullable(GSON.fromJson(new String(body, UTF_8), PeerState.class));
        } catch (RuntimeException e) {
            // Gson wraps a constructor's refusal in a plain RuntimeException.
            return Optional.empty();
        }
    }

    public String json() {
        return GSON.toJson(this);
    }

    public boolean hasData() {
        return phase != Phase.EMPTY;
    }

    public boolean leads() {
        return leader == self.id();
    }

    /** Returns whether this process takes part in a cluster as the given member. */
    public boolean runs(long cluster, long member) {
        return hasData() && clusterId == cluster && self.id() == member;
    }

    /** Returns whether both have data, and that is of different clusters. Two members that were both forced have the same cluster ID. */
    public boolean isApartFrom(PeerState other) {
        boolean bothLead =
                leader != 0 && other.leader != 0 && phase == Phase.ADMITTING && other.phase == Phase.ADMITTING;
        return hasData()
                && other.hasData()
                && (clusterId != other.clusterId
                        || (bothLead
                                && members.stream()
                                        .noneMatch(
                                                each -> other.member(each.id()).isPresent())));
    }

    public Optional<ClusterMember> member(long id) {
        return members.stream().filter(member -> member.id() == id).findFirst();
    }
}
