package dev.quoin.deploy.local;

import dev.quoin.api.deploy.ManagedBundles;
import dev.quoin.api.operations.Operations;
import dev.quoin.api.server.FilterState;
import dev.quoin.api.server.Member;
import dev.quoin.api.trial.Trial;
import dev.quoin.deploy.format.Content;
import dev.quoin.deploy.format.DeployException;
import dev.quoin.deploy.format.Sample;
import dev.quoin.deploy.rollout.MemberChecks;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;

/**
 * Checks the member's components, filters and plugins after a change. One thread uses it.
 *
 * <p>The {@link Trial} watches each changed filter, authenticator, HTTP handler and gRPC service, and each one that depends on a
 * changed bundle.
 */
public final class FrameworkChecks implements MemberChecks {
    private static final long POLL_MILLIS = 100;
    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private interface Probe {
        /** Returns a problem that may pass, or the empty string. It throws for one that will not. */
        String problem() throws DeployException;
    }

    private final Services services;
    private final SampleCheck samples;
    private @Nullable Trial lastTrial;

    public FrameworkChecks(BundleContext context, Services services) {
        this.services = services;
        samples = new SampleCheck(context, services);
    }

    @Override
    public List<String> brokenBundles() throws DeployException {
        Operations operations = services.awaitIdleBundles().operations();
        return Stream.concat(
                        operations.failedComponents().keySet().stream(),
                        brokenFilters(operations).map(FilterState::bundle))
                .distinct()
                .toList();
    }

    @Override
    public void awaitServing() throws DeployException {
        await(() -> "");
    }

    @Override
    public void awaitWorking(Content content, List<String> excused) throws DeployException {
        await(() -> {
            Operations operations = services.awaitIdleBundles().operations();
            requireNoFailedComponent(operations, excused);
            return filterProblem(operations, content, excused);
        });
    }

    /** Waits until the member serves and the probe finds no problem, for at most the deadline of a step. */
    private void await(Probe probe) throws DeployException {
        long since = System.nanoTime();
        while (true) {
            Member member = services.member.get();
            String problem = member != null && member.serving()
                    ? probe.problem()
                    : "the member does not serve; 'quoin status' on it shows why";
            if (problem.isEmpty()) {
                return;
            } else if (services.abandoned.getAsBoolean()) {
                throw new DeployException(problem);
            } else if (member != null && waitsForItsCluster(member)) {
                // That is not the deployment's fault, so the deadline begins again.
                since = System.nanoTime();
            } else if (System.nanoTime() - since > services.stepTimeout.toNanos()) {
                // The cause may be a component that hangs on a thread of SCR or of the member.
                String hanging = services.awaitBundles().interruptPlugins();
                throw new DeployException(hanging.isEmpty() ? problem : hanging);
            }
            services.pause(POLL_MILLIS);
        }
    }

    private static boolean waitsForItsCluster(Member member) {
        return member.serving() ? !member.hasLeader() : !member.waitingFor().isEmpty();
    }

    private static void requireNoFailedComponent(Operations operations, List<String> excused) throws DeployException {
        for (var failed : operations.failedComponents().entrySet()) {
            if (!excused.contains(failed.getKey())) {
                throw new DeployException(failed.getKey() + ": " + String.join("; ", failed.getValue()));
            }
        }
    }

    private static String filterProblem(Operations operations, Content content, List<String> excused) {
        Stream<String> broken = brokenFilters(operations)
                .filter(filter -> !excused.contains(filter.bundle()))
                .map(FilterState::problem);
        Stream<String> absent = content.requiredFilters().stream()
                .filter(name -> !hasWorkingFilter(operations, name))
                .map(name -> "the required filter " + name
                        + " is not active; check that its bundle has a filter and its configuration");
        return Stream.concat(broken, absent).findFirst().orElse("");
    }

    private static Stream<FilterState> brokenFilters(Operations operations) {
        return operations.filters().stream().filter(filter -> !works(filter));
    }

    /** One of Quoin's own bundles may be required by its short name, such as {@code limits}. */
    private static boolean hasWorkingFilter(Operations operations, String bundle) {
        return operations.filters().stream()
                .anyMatch(filter -> works(filter)
                        && (filter.bundle().equals(bundle) || filter.bundle().equals("dev.quoin." + bundle)));
    }

    private static boolean works(FilterState filter) {
        return !filter.failsReadiness() && filter.condition() != FilterState.Condition.UPDATING;
    }

    @Override
    public void checkSamples(List<Sample> all) throws DeployException {
        for (Sample sample : all) {
            samples.check(sample);
        }
    }

    @Override
    public long runTrial(List<String> bundles, Duration time, Runnable release, Consumer<String> progress)
            throws DeployException {
        Trial trial = new Trial(services::counters, bundles);
        lastTrial = trial;
        release.run();
        long end = System.nanoTime() + time.toNanos();
        AtomicLong leftAtNextReport = new AtomicLong(time.toNanos());
        String failure = trial.runFor(time, () -> {
            services.requireRunning();
            if (leftAtNextReport.get() > Math.max(0, end - System.nanoTime())) {
                long seconds = TimeUnit.NANOSECONDS.toSeconds(leftAtNextReport.getAndAdd(-REPORT_NANOS));
                progress.accept(seconds + " s left, " + trial.requests() + " requests so far");
            }
            return !services.abandoned.getAsBoolean();
        });
        if (!failure.isEmpty()) {
            throw new DeployException(failure);
        } else if (services.abandoned.getAsBoolean()) {
            throw new DeployException("the trial was abandoned");
        }
        return trial.requests();
    }

    @Override
    public void requireNoNewFailure(List<String> excused) throws DeployException {
        String failure = lastTrial == null ? "" : lastTrial.failure();
        if (!failure.isEmpty()) {
            throw new DeployException(failure);
        }
        // During a local command, a component may fail with a jar that the command then takes back.
        ManagedBundles managed = services.bundles.get();
        if (managed != null && !Services.isBusy(managed)) {
            requireNoFailedComponent(managed.operations(), excused);
        }
    }

    @Override
    public void forgetTrial() {
        lastTrial = null;
    }
}
