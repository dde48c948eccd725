package dev.quoin.api.providers;

import java.util.Set;

/**
 * A service that an operation registers while it installs, replaces or removes bundles, until the change has succeeded
 * or has been undone. If one of them provides a core service, a starting member checks that its providers find the data,
 * and does not wait for these bundles. It requires a new provider only once this service is unregistered.
 *
 * @param bundles the bundles' symbolic names
 */
public record ProviderChange(Set<String> bundles) {

    /** Creates a change with an immutable copy of the names. */
    public ProviderChange {
        bundles = Set.copyOf(bundles);
    }
}
