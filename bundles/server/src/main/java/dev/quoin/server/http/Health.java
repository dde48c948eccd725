package dev.quoin.server.http;

import dev.quoin.api.server.MemberException;
import dev.quoin.api.status.Problem;
import java.util.Collection;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The state of a running member, for {@code /health}, {@code /livez} and {@code /readyz}. Any thread. */
public interface Health {

    /** etcd's name of a raised alarm that is not excluded, such as {@code NOSPACE}, or null. */
    @Nullable
    String alarm(Collection<String> excluded);

    boolean hasLeader();

    boolean learner();

    /** Whether the member is apart, or has {@code --members} or {@code --join}. */
    boolean checksMembership();

    /** Why the cluster cannot count on the vote of a member that {@link #checksMembership}. */
    Optional<Problem> membershipProblem();

    /** Names the voters that {@code --members} does not list, and the listed members with other data; else the empty string. */
    String membershipWarning();

    /** Says that the cluster would lose its quorum with one more voter, or is the empty string. */
    String quorumWarning();

    /** Whether the member knows that it is apart from its cluster. */
    boolean apart();

    /** The warning about a store that fills up without being compacted, or the empty string. */
    String growthWarning();

    /** Tries a linearizable read, and calls {@code outcome} with null or with the failure. */
    void read(Consumer<@Nullable MemberException> outcome);

    /** Whether the log's disk has stalled and has not recovered yet. */
    boolean diskStalled();

    /** Which entries that this member acknowledged its log lacks, or the empty string. */
    String missingEntries();

    /** Why the member cannot save the snapshot that it needs, or another does not catch up by its snapshots; else the empty string. */
    String snapshotProblem();

    /** How the data differs from other members', or the empty string. */
    String difference();

    /** Why this member is fenced and how to repair it, or the empty string. */
    String fence();

    /** The damage that the scrub has found, or the empty string. */
    String damage();

    /** The names of the essential periodic tasks that keep failing, or the empty string. */
    String failingTasks();

    /** Whether {@code /health} has the field {@code reason}, as from level 3.5 on. */
    boolean givesReason();
}
