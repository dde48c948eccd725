package dev.quoin.simulation;

import org.jspecify.annotations.Nullable;

/** The reasons for which a simulation fails. */
enum Violation {
    /** Copies with the same list of members belong to different clusters. */
    TWO_CLUSTERS,
    /** Two members lead in one term. */
    TWO_LEADERS,
    /** Two logs have an entry of the same index and term, and differ there or just before. */
    LOGS_DIFFER,
    /** Two members committed different entries at one index. */
    COMMITTED_ENTRY_CHANGED,
    /** A leader sent another entry as committed than the one that is. */
    WRONG_ENTRY_SENT,
    /** A member cannot read an entry back though nothing is wrong with its disk. */
    WAL_UNREADABLE,
    /** A member holds more on its heap than its share. */
    HEAP_SHARE,
    /** A member's commit index fell. */
    COMMIT_INDEX_FELL,
    /** A member applied what it does not know to be committed. */
    APPLIED_UNCOMMITTED,
    /** A member voted twice in one term. */
    VOTED_TWICE,
    /** A member gave up though nothing is wrong with its machine. */
    GAVE_UP,
    /** A member's store takes more than its share of the disk. */
    DISK_SHARE,
    /** A read of a store was ended though the disk had room for what it kept. */
    READ_ENDED_WITHOUT_NEED,
    /** A member does not start though nothing is wrong with its directory. */
    DOES_NOT_START,
    /** A member starts though its log says that entries are missing which were committed. */
    ACCEPTED_LOSS,
    /** The cluster did not become whole in time after everything worked again. */
    NOT_WHOLE_IN_TIME,
    /** A member that was connected to a working quorum did not answer a request in time. */
    UNANSWERED,
    /** A majority of the list runs with one history and is connected, and one of them does not serve. */
    MAJORITY_DOES_NOT_SERVE,
    /** A lease expired although its holder renewed it on time, at a member that was connected to a quorum. */
    RENEWED_LEASE_EXPIRED,
    /** Replicas that applied the same have another state. */
    REPLICAS_DIFFER,
    /** A member served or refused a request against an acknowledged change of permissions. */
    AUTHORIZATION,
    /** No order of the calls explains the clients' answers. */
    NOT_LINEARIZABLE,
    /** The revisions that clients were told do not fit real time, or each other. */
    REVISIONS,
    /** A watcher missed, repeated or reordered a revision, or sees another than others. */
    WATCH,
    /** A range or a deletion returned other key-values than were written. */
    WRONG_RESPONSE,
    /** A progress notification passed an event or a cancellation that its watcher was owed. */
    PROGRESS,
    /** A write was applied though its error said that it was not. */
    REFUSED_WRITE,
    /** A lease's checkpoint would give it less time after a crash than its last renewal promised. */
    RENEWAL_LOST,
    /** An acknowledged write is missing, or happened twice. */
    ACKNOWLEDGED_WRITE,
    /** A lease ended before the time that its owner was promised. */
    LEASE_TOO_SHORT,
    /** A lease that nobody renews, or a key on it, is still there. */
    LEASE_TOO_LONG,
    /** The cluster's version rose though a member does not allow it. */
    CLUSTER_VERSION,
    /** The list of members, Raft's configuration and what an operator was told do not fit. */
    MEMBERSHIP,
    /** Corruption was reported where there is none. */
    FALSE_ALARM;

    /** What is thrown to end a simulation. */
    static final class Found extends AssertionError {

        private static final long serialVersionUID = 1L;

        private final Violation what;

        Found(Violation what, String message, @Nullable Throwable cause) {
            super(what + ": " + message, cause);
            this.what = what;
        }

        Violation what() {
            return what;
        }
    }

    Found found(String message) {
        return new Found(this, message, null);
    }
}
