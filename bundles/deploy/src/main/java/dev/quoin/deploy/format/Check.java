package dev.quoin.deploy.format;

import java.util.List;

/**
 * One member's check of a deployment that is not published yet.
 *
 * @param lines the changes that the member would make, why it refuses, or what it is doing
 */
public record Check(State state, List<String> lines) {
    /** Tells whether the check has ended, and how. */
    public enum State {
        RUNNING,
        PASSED,
        REFUSED
    }

    public static Check refused(String reason) {
        return new Check(State.REFUSED, List.of(reason));
    }

    public static Check running(String activity) {
        return new Check(State.RUNNING, List.of(activity));
    }
}
