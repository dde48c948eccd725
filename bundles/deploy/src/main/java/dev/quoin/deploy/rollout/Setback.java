package dev.quoin.deploy.rollout;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Why a member cannot follow its deployment at present, and when it tries again. One thread uses it. */
final class Setback {
    private static final Logger LOG = LoggerFactory.getLogger(Setback.class);
    private static final long DELAY_MILLIS_MIN = 2_000;

    /** The kinds of cause, each with the longest delay before the next attempt. */
    enum Cause {
        /** The member lacks a jar or the like, and asking again is cheap. */
        PREPARATION(10_000),
        /** The rest of a return would cost the quorum. */
        QUORUM(10_000),
        /** A change has failed, and its repetition may restart the member. */
        CHANGE(300_000),
        /** A change has ended the process, and may do so again. The delay does not begin small. */
        PROCESS_EXIT(30_000);

        private final long delayMax;

        Cause(long delayMax) {
            this.delayMax = delayMax;
        }
    }

    private Cause cause = Cause.PREPARATION;
    private String reason = "";
    private boolean blocks;
    private long retryAt;
    private long delay = DELAY_MILLIS_MIN;

    void record(long serial, Cause kind, String text, long now) {
        if (!text.equals(reason)) {
            LOG.error("this member cannot follow deployment {}, and will try again: {}", serial, text);
        }
        cause = kind;
        reason = text;
        blocks = true;
        retryAt = now + (kind == Cause.PROCESS_EXIT ? kind.delayMax : delay);
        delay = Math.min(2 * delay, kind.delayMax);
    }

    /** Lets the member try again if the delay is over. */
    void expire(long now) {
        blocks &= now < retryAt;
    }

    boolean blocks() {
        return blocks;
    }

    boolean awaitsQuorum() {
        return cause == Cause.QUORUM;
    }

    String reason() {
        return reason;
    }

    /** Returns the reason for pages without a login. That of a failed change may quote a plugin. */
    String publicReason() {
        return cause == Cause.CHANGE ? "its change has failed, and 'quoin deploy status' shows why" : reason;
    }
}
