package dev.quoin.api.deploy;

import dev.quoin.api.operations.Operation;
import dev.quoin.api.operations.OperationException;
import dev.quoin.api.operations.Operations;
import dev.quoin.api.trial.CallCounter;
import dev.quoin.api.trial.CallCounters;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Tells from which jars the bundles of this framework run, and keeps a change from depending on the code that it changes.
 * The service is registered only once {@link Operations#latest}
 * knows of an update that restarted its provider. It is thread-safe, and may block on the file system.
 */
@ProviderType
public interface ManagedBundles extends CallCounters {
    /**
     * The jars of one installed bundle.
     *
     * @param current the jar that the bundle runs from, as of the last operation that ended
     * @param original the distribution's jar, or null if the bundle was installed by command
     */
    record Jars(Path current, @Nullable Path original) {}

    /** Returns whether a host such as Karaf installs the bundles, and not Quoin's launcher. */
    boolean hosted();

    /** Returns the jars of each bundle by its symbolic name. The map is empty in a host. */
    Map<String, Jars> jars();

    /** Returns the service that changes these bundles. */
    Operations operations();

    /** Returns a view whose operations have this time limit for a plugin's code, and leave the trial to the caller. */
    ManagedBundles withStepTimeout(Duration stepTimeout);

    /** Starts a switch of engines with a trial as an operation. */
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
