package dev.quoin.operations.bundles;

import java.util.List;
import java.util.Set;
import org.osgi.framework.Bundle;

/**
 * The state of one component.
 *
 * @param name its name, or the path of a component description that is missing
 * @param services the interfaces that it declares
 * @param waits the interfaces of its unsatisfied references
 * @param cause why it failed; empty in every other phase
 */
public record ComponentState(
        Bundle bundle, String name, Phase phase, List<String> services, Set<String> waits, String cause) {

    /** A component with several configurations has the earliest phase in this list that any of them has. */
    public enum Phase {
        FAILED,
        /** Active, or a delayed component whose service is not in use. */
        WORKING,
        /** Satisfied and due to be active, but not active. A component passes through this phase while it activates. */
        ACTIVATING,
        WAITING,
        /** Disabled, or without the configuration that it requires. */
        INACTIVE
    }

    /** Identifies the component across updates of its bundle. */
    public String key() {
        return bundle.getBundleId() + "/" + name;
    }

    /** Such as {@code component a.B failed: cause}. */
    public String failure() {
        return "component " + name + " failed: " + cause;
    }

    /** As {@link #failure}, for pages without a login. It leaves out the exception's message, which may quote a secret. */
    String publicFailure() {
        return "component " + name + " failed: " + cause.split(":", 2)[0];
    }
}
