package dev.quoin.api.status;

import java.util.Arrays;
import java.util.Locale;

/** Something that is wrong with a member or its cluster. Programs decide by the code, and people read the text. */
public record Problem(Code code, String text) {
    /** The kind of a problem. Its {@link #id} is sent to other members and to applications, and so must not change. */
    public enum Code {
        /** The member is at a step of its start that has no code of its own. */
        STARTING,
        /** A member with {@code --members} and without data waits for the listed members. */
        SEARCHING,
        /** A member without data waits to be added to its cluster. */
        JOINING,
        BOOTSTRAPPING,
        /** The member knows no leader, or gets no answer from it. */
        NO_LEADER,
        /** A learner that has caught up waits for its vote. */
        UNPROMOTED,
        LEARNER,
        /** The member has not taken its place, or the voters differ from {@code --members}. */
        MEMBERSHIP,
        /** The cluster cannot lose another voter. */
        QUORUM,
        /** A member does not catch up by the leader's snapshots. */
        SNAPSHOT,
        STOPPED,
        /** A bundle is missing or has failed. */
        BUNDLES,
        /** A request filter is missing or has failed, or requests wait for the deployment that brings it. */
        FILTERS,
        AUTHENTICATORS,
        DEPLOYMENT,
        ALARM,
        /** The log lacks entries that the member has acknowledged. */
        LOG_DISK,
        FENCED,
        DAMAGE,
        BACKGROUND_TASKS,
        /** A linearizable read has failed for another reason than the lack of a leader. */
        READ,
        CERTIFICATE,
        PEER_PROTECTION,
        /** Another member does not answer at its peer URLs. */
        PEER_UNREACHABLE,
        /** A problem of the OSGi container that the member runs in. */
        HOST,
        /** A {@link StatusSource} throws or hangs. */
        STATUS_SOURCE,
        /** Another member has reported the problem without a code that this release knows. */
        OTHER;

        /** Returns the name in lower case, such as {@code no_leader}. */
        public String id() {
            return name().toLowerCase(Locale.ROOT);
        }

        /** Returns the code with this {@link #id}, or else {@link #OTHER}. */
        public static Code of(String id) {
            return Arrays.stream(values())
                    .filter(code -> code.id().equals(id))
                    .findFirst()
                    .orElse(OTHER);
        }

        public Problem with(String text) {
            return new Problem(this, text);
        }
    }

    @Override
    public String toString() {
        return text;
    }
}
