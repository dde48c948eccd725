package dev.quoin.deploy.rollout;

import dev.quoin.deploy.format.Artifact;
import dev.quoin.deploy.format.Content;
import dev.quoin.deploy.format.DeployException;
import dev.quoin.deploy.plan.Change;
import dev.quoin.deploy.plan.ChangePlanner;
import dev.quoin.deploy.plan.Inventory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Reads and changes the member's bundles and its storage engine. The methods block, unless they say otherwise. */
public interface BundleAccess extends ChangePlanner.Resolver {
    /** The configurations that change while their bundle is stopped for its update, and change back if that is rolled back. */
    record Swap(List<String> pids, Content from, Content to) {
        public static final Swap NONE = new Swap(List.of(), Content.EMPTY, Content.EMPTY);
    }

    /** Identifies this run of the process. It stays the same when bundles are updated. */
    String processId();

    /** Returns why nothing can be changed until the process restarts, or the empty string. It does not block. */
    String stuck();

    /** Sets the deadline of all later steps and checks, and the condition on which they end early. */
    void limitSteps(Duration stepTimeout, BooleanSupplier abandoned);

    /** Waits until no operation is running, and returns what is installed. */
    Inventory inventory() throws DeployException;

    /** Returns the PIDs that each running bundle reads. */
    Map<String, Set<String>> configurationPids() throws DeployException;

    /** Returns these bundles, and those whose requests depend on them. */
    Set<String> withDependents(Set<String> bundles) throws DeployException;

    /** Returns whether a change of this bundle restarts the member. */
    boolean restartsMember(String bundle) throws DeployException;

    /** Returns whether a stored jar may provide a core service, so that its install restarts the member. */
    boolean mayProvide(Artifact bundle) throws DeployException;

    /** Keeps a copy of an installed bundle's jar, so that the member can return to it. */
    Artifact preserve(String bundle) throws DeployException;

    /**
     * Sets the jars with which the member starts if its process ends during the change.
     *
     * @param managed the bundles that are then removed or reverted, unless the content has them
     * @param engine an engine whose bundles stay in any case, as those of the active engine do, or the empty string
     */
    void setFallback(Content content, List<String> managed, String engine) throws DeployException;

    /**
     * Makes a change. It may return early if the change restarts the bundle {@code operations}.
     *
     * @param repeated whether the change was started before, so that a failure of the last operation is its result
     */
    void apply(Change change, Swap swap, boolean repeated, Consumer<String> progress) throws DeployException;

    /** Switches the engine with a trial, and returns the number of the engine's calls in it. The member must be serving. */
    long switchEngine(String engine, Duration trial, Consumer<String> progress) throws DeployException;
}
