package dev.quoin.api.trial;

import dev.quoin.api.operations.Operation;
import dev.quoin.api.operations.OperationException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

/** An extension of the service {@code ManagedBundles}, which keeps a change from depending on the code that it changes. It is thread-safe. */
@ProviderType
public interface GuardedChanges extends CallCounters {
    /**
     * Makes this object act as {@code ManagedBundles.withStepTimeout} does; null restores the rules of local commands. Prefer that
     * method, which does not affect other callers.
     */
    void supervise(@Nullable Duration stepTimeout);

    /** Starts {@link EngineTrial#switchTo} as an operation. */
    Operation switchBackend(String engine, Duration trial, CallCounter calls) throws OperationException;

    /** Interrupts the plugins that hang in a call from the framework. Returns what it found, or the empty string. It blocks for seconds. */
    String interruptPlugins();

    /** Returns why nothing can be changed until the process restarts, or the empty string. It does not block. */
    String stuck();

    /** Describes the plugins that have recently failed on requests, and a thread that cannot be ended. */
    List<String> failures();

    /** Returns whether an update of a bundle restarts the member or closes its ports. */
    boolean restartsMember(String bundle);

    /** Returns the PIDs and factory PIDs that each running bundle reads, by its symbolic name. */
    Map<String, Set<String>> configurationPids();

    /** Returns these bundles, those that import from them, and the plugins that use their services. */
    Set<String> withDependents(Collection<String> bundles);

    /**
     * Sets the jars that the launcher puts in place if the process ends before this method is called with an empty map. It does nothing
     * in a host such as Karaf.
     *
     * @param jars each bundle's jar by its symbolic name; empty removes an added bundle, or the update of any other
     * @param engine an engine whose bundles are not removed, besides those of the active one
     */
    void setFallback(Map<String, Optional<Path>> jars, String engine) throws OperationException;
}
