package dev.quoin.api.server;

/**
 * The status of one request filter. The counters start with the member, and are not reset when the filter is updated.
 *
 * @param bundle the symbolic name of its bundle
 * @param name its component, or its class if it has none; empty for a filter that the member has not seen yet
 * @param required whether {@code --required-filters} names its bundle
 * @param condition whether the filter is working
 * @param problem what is wrong and how to mend it; empty if it is {@link Condition#ACTIVE} or {@link Condition#IDLE}
 * @param calls the number of calls to the filter
 * @param refusals the number of refused requests
 * @param nanos the total duration of all calls that have returned, in nanoseconds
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

    /** The condition of a filter, which decides what happens to the requests that it applies to. */
    public enum Condition {
        /** The filter checks requests normally. */
        ACTIVE,
        /** The filter has no rules at present, and is not called. */
        IDLE,
        /** The filter is absent during a bundle update, and requests wait for the update to end. */
        UPDATING,
        /** The filter is absent, and either it is required or no update is in progress. Requests wait for it. */
        MISSING,
        /** Some calls to the filter hang, but its remaining threads still check requests. */
        DEGRADED,
        /** All of the filter's threads hang, so every request that it applies to is refused. */
        HUNG
    }

    /** Returns whether the member is not ready because of this filter. */
    public boolean failsReadiness() {
        return condition == Condition.MISSING || condition == Condition.HUNG;
    }
}
