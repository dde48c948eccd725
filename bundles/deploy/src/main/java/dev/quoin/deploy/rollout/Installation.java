package dev.quoin.deploy.rollout;

import dev.quoin.deploy.format.Artifact;
import dev.quoin.deploy.format.Content;
import dev.quoin.deploy.format.DeployException;
import dev.quoin.deploy.format.Sample;
import dev.quoin.deploy.plan.Change;
import dev.quoin.deploy.plan.ChangePlanner;
import dev.quoin.deploy.plan.Inventory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** The bundles, configurations and engine of one member. A {@link DeployException} means that the deployment does not work on it. */
public interface Installation extends ChangePlanner.Resolver {
    /** Identifies this run of the process. It stays the same when bundles are updated. */
    String process();

    /** Returns why nothing can be changed until the process restarts, or the empty string. */
    String stuck();

    /** Sets the deadline of later steps, and the condition on which they end early. */
    void limit(Duration stepTimeout, BooleanSupplier abandoned);

    /** Sets what the managed bundles are if the process ends. The bundles of the active engine and of {@code engine} stay. */
    void setFallback(Content content, List<String> managed, String engine) throws DeployException;

    /** Returns the PIDs that each running bundle reads. */
    Map<String, Set<String>> readers() throws DeployException;

    /** Returns these bundles, and those whose requests depend on them. */
    Set<String> withDependents(Set<String> bundles) throws DeployException;

    /** Returns whether a change of this bundle restarts the member. */
    boolean restartsMember(String bundle) throws DeployException;

    /** Returns whether a stored jar may provide a core service, so that its install restarts the member. */
    default boolean mayProvide(Artifact bundle) throws DeployException {
        return false;
    }

    /** Throws unless the filters treat the samples as they demand. */
    void check(List<Sample> samples) throws DeployException;

    /** Runs {@code release}, and throws if the bundles fail on a request within the time. Returns the number of their requests. */
    long watch(List<String> bundles, Duration time, Runnable release, Consumer<String> progress) throws DeployException;

    /** Throws if the bundles that this change last watched have failed on a request since, or a component has. It does not wait. */
    void recheck(List<String> excused) throws DeployException;

    /** Switches the engine with a trial, and returns the number of the engine's calls in it. */
    long switchEngine(String engine, Duration trial, Consumer<String> progress) throws DeployException;

    /** Makes the filters of these bundles see only samples, while other requests wait. */
    void hold(List<String> bundles);

    /** The configurations that change while their bundle is stopped for its update, and change back if that is rolled back. */
    record Swap(List<String> pids, Content from, Content to) {
        public static final Swap NONE = new Swap(List.of(), Content.EMPTY, Content.EMPTY);
    }

    /** Waits until no operation is running, and returns what is installed. */
    Inventory inventory() throws DeployException;

    /** Keeps a copy of an installed bundle's jar, so that the member can return to it. */
    Artifact preserve(String bundle) throws DeployException;

    /**
     * Makes a change. It may return early if the change restarts the bundle {@code operations}.
     *
     * @param repeated whether the change was started before, so that a failure of the last operation is its result
     */
    void apply(Change change, Swap swap, boolean repeated, Consumer<String> progress) throws DeployException;

    /** Returns the PIDs whose configurations differ from those of the content, and the deployed ones that it lacks. */
    List<String> unconfigured(Content content) throws DeployException;

    /** Writes or removes these configurations as the content has them, and waits until the components have received that. */
    void configure(Content content, List<String> pids) throws DeployException;

    /** Returns the bundles that have a failed component or a missing filter. */
    List<String> broken() throws DeployException;

    /** Waits until the member serves, its required filters work, and no bundle but the excused ones is broken. */
    void verify(Content content, List<String> excused) throws DeployException;

    /** Sets why client requests wait, or the empty string, the required filters, and whether deployed plugins run. */
    void gate(String reason, List<String> requiredFilters, boolean active);
}
