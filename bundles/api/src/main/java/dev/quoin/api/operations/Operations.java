package dev.quoin.api.operations;

import dev.quoin.api.backend.InstalledBackend;
import dev.quoin.api.server.FilterState;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Queries and operations on the bundles of this framework. Queries may block for at most two seconds. Any thread but an
 * event loop.
 *
 * <p>There is one operation at a time; it runs on a thread of its own and continues if its caller disconnects. A bundle
 * is named by its symbolic name, with or without the leading {@code dev.quoin.}.
 */
@ProviderType
public interface Operations {

    /** The member and what it lacks. */
    MemberState member();

    /** The bundles of the product by name, with libraries of others where {@code all} is true. */
    List<BundleState> bundles(boolean all);

    /** The features of this distribution, by name; empty in a container that has its own. */
    List<FeatureState> features();

    /** The storage engines that are installed, by name. */
    List<InstalledBackend> backends();

    /** Starts a bundle that is stopped. */
    Operation start(String bundle) throws OperationException;

    /** Stops a bundle until it is started or the process ends. */
    Operation stop(String bundle) throws OperationException;

    /**
     * Puts another version in a bundle's place, in this process and for the next ones. Where the other one does not start,
     * the former one runs again.
     *
     * @param file the other version's jar; null reloads the jar that is in place
     */
    Operation update(String bundle, @Nullable Path file) throws OperationException;

    /** Puts the distribution's own version back in a bundle's place. */
    Operation revert(String bundle) throws OperationException;

    /** Moves the member's state to another storage engine while it serves. */
    Operation switchBackend(String engine) throws OperationException;

    /** Rewrites the member's state while it serves, and gives the space back that it no longer needs. */
    Operation defragment() throws OperationException;

    /** The operation under way, else the last one that ended. */
    Optional<Operation> latest();

    /** Installs and starts new bundles, for this process and the next ones. Either all are installed or none. */
    default Operation install(List<Path> files) throws OperationException {
        throw new OperationException("this provider cannot install bundles", "");
    }

    /** Uninstalls a bundle that nothing depends on, for this process and the next ones. */
    default Operation uninstall(String bundle) throws OperationException {
        throw new OperationException("this provider cannot uninstall bundles", "");
    }

    /** One line for each bad or unknown key in the configurations. */
    default List<String> settingsProblems() {
        return List.of();
    }

    /** A line for each component that failed to activate, with the cause, by the symbolic name of its bundle. */
    default Map<String, List<String>> failedComponents() {
        return Map.of();
    }

    /** The member's request filters; empty while there is no member. */
    default List<FilterState> filters() {
        return List.of();
    }
}
