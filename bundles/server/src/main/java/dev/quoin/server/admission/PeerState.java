package dev.quoin.server.admission;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import dev.quoin.gocompat.datadir.DataLayout;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.Fork;
import dev.quoin.server.membership.Removal;
import dev.quoin.server.membership.WriteCounters;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a process reports about itself at {@link #PATH} on its peer port, also before it has data.
 *
 * @param token its {@code --initial-cluster-token}
 * @param process distinguishes two processes that have the same member ID
 * @param clusterId in the phase {@code EMPTY}, the cluster that it is prepared to bootstrap, or 0
 * @param founders the members with which it has bootstrapped its cluster from {@code --members}, if it has
 * @param removal what it knows about the member whose ID the request has named
 * @param details {@link Details#NONE} from release 1.3.0, and before it has data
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
        Removal removal,
        Details details) {
    public static final String PATH = "/quoin/member";

    private static final Gson GSON = new Gson();

    /** The names are sent between members. */
    public enum Phase {
        /** It has no data, and looks for its cluster. */
        EMPTY,
        /** It takes part in Raft, but admits nobody: it has not caught up, is a learner, is apart, or has no {@code --members}. */
        RUNNING,
        /** It answers {@link PeerSurvey#askToJoin}. */
        ADMITTING
    }

    /**
     * What a running member tells about its data and its settings.
     *
     * @param logTerm the term of the last entry in its log
     * @param logIndex the index of that entry
     * @param appliedAll whether it has applied its whole log, so that {@code writes} counts all that it may have acknowledged
     * @param caughtUp whether it has caught up with a leader since its start
     * @param listed its {@code --members}
     * @param forceRequest the path of the file that forces it
     */
    public record Details(
            long logTerm,
            long logIndex,
            boolean appliedAll,
            boolean caughtUp,
            WriteCounters writes,
            List<Fork> forks,
            Map<String, String> listed,
            String forceRequest) {
        static final Details NONE = new Details(
                -1,
                -1,
                false,
                false,
                WriteCounters.UNKNOWN,
                List.of(),
                Map.of(),
                "DATA-DIR/" + DataLayout.FORCE_REQUEST);

        public Details {
            Stream.of(writes, forceRequest).forEach(Objects::requireNonNull);
            forks = List.copyOf(forks);
            listed = Map.copyOf(listed);
        }

        boolean isReported() {
            return logIndex >= 0;
        }

        boolean logIsAfter(Details other) {
            return logIsAfter(other.logTerm, other.logIndex);
        }

        boolean logIsAfter(long term, long index) {
            return logTerm == term ? logIndex > index : logTerm > term;
        }
    }

    public PeerState {
        // Gson passes null for a missing field.
        Stream.of(self.name(), token, phase, clusterVersion, removal).forEach(Objects::requireNonNull);
        members = List.copyOf(members);
        founders = List.copyOf(founders);
        details = Objects.requireNonNullElse(details, Details.NONE);
    }

    public static PeerState empty(ClusterMember self, String token, long proposedClusterId) {
        return new PeerState(
                self,
                token,
                Phase.EMPTY,
                0,
                proposedClusterId,
                "",
                0,
                List.of(),
                List.of(),
                Removal.NONE,
                Details.NONE);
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

    boolean admits() {
        return phase == Phase.ADMITTING && leader != 0;
    }

    boolean isCaughtUp() {
        return phase == Phase.ADMITTING || details.caughtUp();
    }

    boolean isSameProcessAs(PeerState other) {
        return other.runs(clusterId, self.id())
                && other.process == process
                && other.self.name().equals(self.name());
    }

    /** Returns whether both run as one member of one cluster. The other members' IDs tell that, because they never repeat. */
    boolean isSameMemberAs(PeerState other) {
        return other.runs(clusterId, self.id())
                && members.stream()
                        .anyMatch(each -> each.id() != self.id()
                                && other.member(each.id()).isPresent());
    }

    /** Returns the first force or restore of this history that the other one has not been through. */
    Optional<Fork> forkFrom(PeerState other) {
        return details.forks().stream()
                .filter(fork -> other.details.forks().stream().noneMatch(theirs -> theirs.id() == fork.id()))
                .findFirst();
    }

    boolean hasLeftBehind(PeerState other) {
        return clusterId == other.clusterId
                && details.forks().stream().anyMatch(fork -> fork.leftBehind().contains(other.self.id()));
    }

    /** Returns whether both have data, and cannot be two members of one cluster. This does not use {@link #removal}. */
    boolean contradicts(PeerState other) {
        if (!hasData() || !other.hasData() || isSameProcessAs(other)) {
            return false;
        }
        return clusterId != other.clusterId
                || self.id() == other.self.id()
                || hasLeftBehind(other)
                || other.hasLeftBehind(this)
                || (forkFrom(other).isPresent() && other.forkFrom(this).isPresent())
                || (admits()
                        && other.admits()
                        && members.stream()
                                .noneMatch(each -> other.member(each.id()).isPresent()));
    }

    /** As {@link #contradicts}, but also finds histories that have no record of their fork. Each state must have the other's {@link #removal}. */
    boolean isApartFrom(PeerState other) {
        return contradicts(other) || (hasData() && other.hasData() && (disowns(other) || other.disowns(this)));
    }

    /** A leader knows every ID that its history has had. Of two other members, the one that is further ahead knows the other. */
    private boolean disowns(PeerState other) {
        if (removal != Removal.NONE) {
            // A quorum that removes a member has all that this member has applied, and that member does not go on
            // leading.
            boolean isNewer = details.isReported()
                    && details.writes().revision() < other.details.writes().revision();
            return isCaughtUp() && other.member(other.self.id()).isPresent() && (isNewer || other.leads());
        }
        return isCaughtUp() && !knows(other) && (leads() || (other.isCaughtUp() && !other.knows(this)));
    }

    private boolean knows(PeerState other) {
        return removal != Removal.NONE || member(other.self.id()).isPresent();
    }

    static String names(List<PeerState> states) {
        return PeerSurvey.oneLine(
                states.stream().map(state -> state.self.name()).collect(Collectors.joining(", ")));
    }

    public Optional<ClusterMember> member(long id) {
        return members.stream().filter(member -> member.id() == id).findFirst();
    }
}
