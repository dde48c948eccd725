package dev.quoin.deploy.rollout;

import dev.quoin.deploy.format.Content;
import dev.quoin.deploy.format.DeployException;
import dev.quoin.deploy.format.Sample;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/** Decides whether the member works with what a deployment has changed. Each check throws if it does not. */
public interface MemberChecks {
    /** Returns the bundles that have a failed component or a missing filter. */
    List<String> brokenBundles() throws DeployException;

    /** Waits until the member serves. */
    void awaitServing() throws DeployException;

    /** Waits until the member serves, its required filters work, and no bundle but the excused ones is broken. */
    void awaitWorking(Content content, List<String> excused) throws DeployException;

    /** Throws unless the filters treat the samples as they demand. */
    void checkSamples(List<Sample> samples) throws DeployException;

    /**
     * Throws if the bundles fail on a request within the time, and otherwise returns the number of their requests.
     *
     * @param release lets the waiting requests reach the bundles; it runs once the trial counts them
     */
    long runTrial(List<String> bundles, Duration time, Runnable release, Consumer<String> progress)
            throws DeployException;

    /** Throws if the bundles of the last trial have failed on a request since, or a component has. It does not wait. */
    void requireNoNewFailure(List<String> excused) throws DeployException;

    /** Forgets the last trial, so that its failures are not held against the next change. */
    void forgetTrial();
}
