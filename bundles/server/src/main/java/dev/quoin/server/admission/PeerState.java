package dev.quoin.server.admission;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.Fork;
import dev.quoin.server.membership.Removal;
import dev.quoin.server.membership.WriteCounters;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a process reports about itself at {@link #PATH} on its peer port, also before it has data.
 *
 * @param token its {@code --initial-cluster-token}. Another process's is empty, unless {@link ClusterToken} allows it
 * @param tokenHash what stands for the token between members. It is empty in the member's own state, and from release 1.5.0
 * @param process distinguishes two processes that have the same member ID
 * @param clusterId in the phase {@code EMPTY}, the cluster that it is prepared to bootstrap, or 0
 * @param founders the members with which it has bootstrapped its cluster from {@code --members}, if it has
 * @param clusterVersion in the phase {@code EMPTY}, the highest that it can join
 * @param removal what it knows about the member whose ID the request has named
 */
public record PeerState(
        ClusterMember self,
        String token,
        String tokenHash,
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
        /** It answers {@link PeerSurvey#JOIN_PATH}. */
        ADMITTING
    }

    /**
     * What a member tells about its data and its settings.
     *
     * @param logTerm the term of the last entry in its log
     * @param logIndex the index of that entry
     * @param appliedAll whether it has applied its whole log, so that {@code writes} counts all that it may have acknowledged
     * @param caughtUp whether it has caught up with a leader since its start
     * @param listed its {@code --members}
     * @param forceRequest the path of the file that forces it
     * @param served whether it has served clients since its start
     * @param mayBootstrap whether it has no data, and an operator has run {@code quoin bootstrap} for it
     */
    public record Details(
            long logTerm,
            long logIndex,
            boolean appliedAll,
            boolean caughtUp,
            WriteCounters writes,
            List<Fork> forks,
            Map<String, String> listed,
            String forceRequest,
            boolean served,
            boolean mayBootstrap) {
        public Details {
            Stream.of(writes, forceRequest).forEach(Objects::requireNonNull);
            forks = List.copyOf(forks);
            listed = Collections.unmodifiableMap(new TreeMap<>(Map.copyOf(listed)));
        }

        static Details withoutData(Map<String, String> listed, String forceRequest, boolean mayBootstrap) {
            return new Details(
                    -1, -1, false, false, WriteCounters.UNKNOWN, List.of(), listed, forceRequest, false, mayBootstrap);
        }

        boolean logIsAfter(long term, long index) {
            return logTerm == term ? logIndex > index : logTerm > term;
        }
    }

    public PeerState {
        // Gson passes null for a missing field.
        Stream.of(self.name(), token, phase, clusterVersion, removal, details).forEach(Objects::requireNonNull);
        tokenHash = Objects.requireNonNullElse(tokenHash, "");
        members = List.copyOf(members);
        founders = List.copyOf(founders);
    }

    /** Returns empty for anything but the JSON of {@link #json}. Unknown fields are ignored. */
    static Optional<PeerState> parse(byte[] body) {
        try {
            return Optional.ofNullable(GSON.fromJson(new String(body, UTF_8), PeerState.class));
        } catch (RuntimeException e) {
            // Gson wraps a constructor's refusal in a plain RuntimeException.
            return Optional.empty();
        }
    }

    /** Returns this member's own state for others. See {@link ClusterToken#isNeededBy}. */
    String json(boolean tokenIsNeeded) {
        JsonObject json = GSON.toJsonTree(this).getAsJsonObject();
        json.addProperty("token", ClusterToken.shown(token, tokenIsNeeded));
        json.addProperty("tokenHash", ClusterToken.hash(token, id()));
        return GSON.toJson(json);
    }

    long id() {
        return self.id();
    }

    String name() {
        return self.name();
    }

    long revision() {
        return details.writes().revision();
    }

    Map<String, String> listed() {
        return details.listed();
    }

    @Nullable
    String listedUrl() {
        return listed().get(name());
    }

    @Nullable
    ClusterMember member(long id) {
        return members.stream().filter(member -> member.id() == id).findFirst().orElse(null);
    }

    List<ClusterMember> voters() {
        return members.stream().filter(member -> !member.learner()).toList();
    }

    boolean hasVoterAt(List<String> urls) {
        return voters().stream().anyMatch(voter -> urls.stream().anyMatch(url -> Addresses.has(voter, url)));
    }

    boolean wasForced() {
        return details.forks().stream().anyMatch(fork -> !fork.leftBehind().isEmpty());
    }

    boolean hasData() {
        return phase != Phase.EMPTY;
    }

    /** Returns whether no client has changed its data. Only a member that has caught up can know that. */
    boolean isUnwritten() {
        return isCaughtUp() && WriteCounters.NEW.isAtLeast(details.writes());
    }

    boolean leads() {
        return leader == id();
    }

    /** Returns whether this process takes part in a cluster as the given member. */
    boolean runs(long cluster, long member) {
        return hasData() && clusterId == cluster && id() == member;
    }

    boolean admits() {
        return phase == Phase.ADMITTING && leader != 0;
    }

    boolean isCaughtUp() {
        return phase == Phase.ADMITTING || details.caughtUp();
    }

    boolean hasServed() {
        return phase == Phase.ADMITTING || details.served();
    }

    /** Returns whether the member that has asked for this state was removed here, or has published its client URLs. */
    boolean hasSeenRunning(long asker) {
        ClusterMember entry = member(asker);
        return removal != Removal.NONE || (entry != null && !entry.clientUrls().isEmpty());
    }

    boolean isSameProcessAs(@Nullable PeerState other) {
        return other != null
                && other.id() == id()
                && other.process == process
                && other.name().equals(name());
    }

    boolean logIsAfter(PeerState other) {
        return details.logIsAfter(other.details.logTerm(), other.details.logIndex());
    }

    /** Returns the first force or restore of this history that the other one has not been through. */
    @Nullable
    Fork forkFrom(PeerState other) {
        List<Long> theirs = other.details.forks().stream().map(Fork::id).toList();
        return details.forks().stream()
                .filter(fork -> !theirs.contains(fork.id()))
                .findFirst()
                .orElse(null);
    }

    /** Returns its counters as they would be if one of its forks, and the later ones, had not raised the revision. */
    WriteCounters writesSince(Fork first) {
        long raised = details.forks().stream()
                .dropWhile(fork -> fork.id() != first.id())
                .mapToLong(Fork::raisedBy)
                .sum();
        return details.writes().lessRevisions(raised);
    }

    boolean hasLeftBehind(PeerState other) {
        return clusterId == other.clusterId
                && details.forks().stream().anyMatch(fork -> fork.leftBehind().contains(other.id()));
    }
}
