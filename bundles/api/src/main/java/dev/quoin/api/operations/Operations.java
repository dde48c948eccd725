package dev.quoin.api.operations;

import dev.quoin.api.backend.InstalledBackend;
import dev.quoin.api.providers.Provider;
import dev.quoin.api.server.FilterState;
import dev.quoin.api.status.Problem;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Inspects and manages the bundles of this OSGi framework. The methods are thread-safe. Queries may block for up to two
 * seconds, so do not call this service on an event loop.
 *
 * <p>There is one operation at a time; it runs on a thread of its own and continues if its caller disconnects. A bundle
 * is named by its symbolic name, with or without the leading {@code dev.quoin.}.
 *
 * <p>A method that starts an operation throws {@link OperationException} if the operation is refused at once. A later
 * failure is reported in the last {@link Step} of the returned {@link Operation}.
 */
@ProviderType
public interface Operations {

    /** Returns the member's status, including the bundles that it lacks. */
    MemberState member();

    /**
     * Returns the status of the installed bundles.
     *
     * @param all whether to include third-party libraries
     */
    List<BundleState> bundles(boolean all);

    /**
     * Returns the features of this distribution. The list is empty in a container that manages features itself, such as
     * Karaf.
     */
    List<FeatureState> features();

    /** Returns the storage engines that are installed, ordered by name. */
    List<InstalledBackend> backends();

    /** Starts a bundle that is stopped. */
    Operation start(String bundle) throws OperationException;

    /** Stops a bundle until it is started or the process ends. */
    Operation stop(String bundle) throws OperationException;

    /**
     * Replaces a bundle with another version. The change persists across restarts. If the new version fails to start,
     * the previous one is restored.
     *
     * @param file the jar of the new version, or null to reload the current jar
     */
    Operation update(String bundle, @Nullable Path file) throws OperationException;

    /** Restores the version of a bundle that came with the distribution. */
    Operation revert(String bundle) throws OperationException;

    /** Moves the member's state to another storage engine while it serves. */
    Operation switchBackend(String engine) throws OperationException;

    /** Rewrites the member's store to reclaim unused space, while the member keeps serving. */
    Operation defragment() throws OperationException;

    /** Writes all of the member's files anew through its present providers, and deletes the old ones, while the member keeps serving. */
    Operation rewrite() throws OperationException;

    /** Returns the running operation, or else the one that ended last. The result is empty if there has been none. */
    Optional<Operation> latest();

    /** Installs and starts new bundles, either all of them or none. The change persists across restarts. */
    Operation install(List<Path> files) throws OperationException;

    /** Uninstalls a bundle that nothing depends on. The change persists across restarts. */
    Operation uninstall(String bundle) throws OperationException;

    /** Returns the problems of the member's container, and those that its comparison with the cluster has found. */
    List<Problem> problems();

    /** Returns one line for each bad or unknown key in the configurations. */
    List<String> settingsProblems();

    /** Returns a line for each component that failed to activate, with the cause, by the symbolic name of its bundle. */
    Map<String, List<String>> failedComponents();

    /** Returns the member's request filters; empty while there is no member. */
    List<FilterState> filters();

    /** Returns the providers of the core services, whether they are in use or not. */
    List<Provider> providers();

    /** Returns what the providers say of the data directory. It blocks on disk I/O. */
    List<String> providerNotes();
}
