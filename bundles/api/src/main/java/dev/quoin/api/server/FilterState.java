package dev.quoin.api.server;

/**
 * A request filter of a member. The figures count from the member's start, across updates of the filter.
 *
 * @param bundle the symbolic name of its bundle
 * @param name its component, or its class if it has none; empty for a filter that the member has not seen yet
 * @param required whether {@code --required-filters} names its bundle
 * @param problem what is wrong and how to mend it; empty if it is {@link Condition#ACTIVE} or {@link Condition#IDLE}
 * @param nanos the time of all calls that have returned
 */
public record FilterState(
        String bundle,
        String name,
        boolean required,
        Condition condition,
        String problem,
        long calls,
        long refusals,
        long nanos) {

    /** What becomes of the requests that the filter is to see. */
    public enum Condition {
        /** They are checked. */
        ACTIVE,
        /** It has no rules, and sees none. */
        IDLE,
        /** They wait for an update to end. */
        UPDATING,
        /** They wait, and the filter is required or no update is in progress. */
        MISSING,
        /** Some calls do not return, and other requests are still checked. */
        DEGRADED,
        /** Calls that do not return have taken all threads, so all are refused. */
        HUNG
    }

    /** Whether the member is not ready because of this filter. */
    public boolean failsReadiness() {
        return condition == Condition.MISSING || condition == Condition.HUNG;
    }
}
