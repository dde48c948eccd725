package dev.quoin.api.operations;

/**
 * The status of an installed bundle.
 *
 * @param name the bundle's symbolic name
 * @param version its version
 * @param condition whether the bundle is running
 * @param reason what the bundle waits for, or why it is not running; empty if it is running
 * @param updated whether the distribution's jar has been replaced with another one
 */
public record BundleState(String name, String version, Condition condition, String reason, boolean updated) {

    /** The conditions that an installed bundle can be in. */
    public enum Condition {
        /** The bundle is started, and none of its components lacks a service or has failed. */
        RUNNING,
        /** The bundle is started, but one of its components is waiting for a missing service or has failed. */
        WAITING,
        /** The bundle is not started. */
        STOPPED,
        /** The bundle cannot be resolved, because something that it imports is missing. */
        UNRESOLVED
    }
}
