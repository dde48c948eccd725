package dev.quoin.server.access.filter;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Tells which services of one interface the framework is expected to register. Bundles are named by their symbolic names, and
 * {@code bound} has the IDs of the components that the member has bound. The defaults are for a member outside a framework.
 */
public interface DeclaredServices {
    /** A component that provides the service. Its name is empty if only its bundle is known. */
    record DeclaredComponent(String bundle, String component) {}

    /** Returns the symbolic name of a bundle. */
    default String name(long bundleId) {
        return "bundle-" + bundleId;
    }

    /** Returns the providers that are declared and not bound. May block. */
    default List<DeclaredComponent> unboundProviders(Set<Long> bound) {
        return List.of();
    }

    /** Returns the provider of a service that is being unregistered, unless its bundle is being stopped for good. */
    default Optional<DeclaredComponent> returningProvider(Map<String, ?> properties) {
        return Optional.empty();
    }

    /** Returns whether the bundle is going to start, or has such a component that is not bound. May block. */
    default boolean isPending(String bundle, Set<Long> bound) {
        return false;
    }
}
