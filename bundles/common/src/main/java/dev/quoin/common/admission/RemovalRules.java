package dev.quoin.common.admission;

import java.time.Duration;
import java.util.Optional;

/**
 * Rows V2 and V4 of the table in the server's package {@code admission}: after which silence a member makes way for another. A voter with
 * {@code --members} follows them, and so does a newcomer with {@code --join}, whose cluster may have only etcd members.
 */
public final class RemovalRules {
    /** A member is taken for lost after this silence, which outlasts a restart. */
    public static final Duration LOST_AFTER = Duration.ofSeconds(30);

    /** The silence of a member whose replacement an operator has asked for. */
    public static final Duration DOWN_AFTER = Duration.ofSeconds(5);

    /** What entitles a newcomer to another member's place. */
    public enum Claim {
        NONE,
        /** A majority of the voters list the newcomer. */
        LISTED,
        /** It runs with {@code --join-replace}. */
        REQUESTED
    }

    private RemovalRules() {}

    /**
     * V2. Returns the silence after which a member with a newcomer's name or URL is removed, or empty if it stays.
     *
     * @param joinedByItself whether it is a learner that no operator has added
     * @param isFormerSelf whether the newcomer is known to answer at its URLs, where it therefore cannot run
     */
    public static Optional<Duration> ofRival(Claim claim, boolean joinedByItself, boolean isFormerSelf) {
        if (claim == Claim.REQUESTED) {
            return Optional.of(DOWN_AFTER);
        }
        return claim == Claim.LISTED || joinedByItself
                ? Optional.of(isFormerSelf ? Duration.ZERO : LOST_AFTER)
                : Optional.empty();
    }

    /** V4. Returns the silence after which a learner is removed, or empty for one that an operator has added. */
    public static Optional<Duration> ofLearner(boolean joinedByItself) {
        return joinedByItself ? Optional.of(LOST_AFTER) : Optional.empty();
    }
}
