package dev.quoin.operations.work;

import dev.quoin.api.operations.OperationException;
import dev.quoin.common.errors.SafeCaller;
import dev.quoin.operations.bundles.CoreProviders;
import dev.quoin.operations.bundles.InstalledBundles;
import java.util.List;
import java.util.stream.Collectors;
import org.osgi.framework.Bundle;

/**
 * Adds or removes providers of core services with the checks and the rollback of an update. The bundle {@code server} restarts
 * the member on the providers that result.
 */
public record ProviderTrial(BundleUpdate.Tools tools) {

    /**
     * Throws after a failure, when the member is back on its earlier providers.
     *
     * @param change starts or stops the bundles
     * @param finish runs once the member works with the change, and makes it permanent
     */
    void run(
            RunningOperation operation,
            List<Bundle> bundles,
            SafeCaller.Task change,
            SafeCaller.Task finish,
            SafeCaller.Task undo)
            throws OperationException {
        Readiness readiness = tools.readiness();
        // The bundles' own components are not compared: they come or go with the change.
        Baseline before = tools.check()
                .baseline(List.of(), List.of(), readiness.goal(), operation.policy())
                .ofQuoinWithout(bundles, tools.context());
        FailureHandler failureHandler = FailureHandler.begin(tools.context(), readiness);
        ChangeNotice notice = ChangeNotice.of(
                tools.context(), bundles.stream().map(InstalledBundles::name).collect(Collectors.toSet()));
        tools.missing().replacing(true);
        try (notice) {
            SafeCaller.run(
                    () -> {
                        boolean provided = provide(bundles);
                        turn(provided, change);
                        tools.check().verifyStarted(bundles);
                        if (provided || provide(bundles)) {
                            operation.now("restarting the member");
                            tools.check().verify(before, readiness::failure);
                            tools.check().watchProviders(before, readiness::failure);
                        }
                        finish.run();
                    },
                    thrown -> {
                        OperationException cause = OperationThread.explained(operation, thrown);
                        operation.now("it failed (" + cause.reason() + "); rolling back");
                        new Rollback(tools.check(), readiness, tools.launcher())
                                .run(operation, before, failureHandler, cause, () -> turn(provide(bundles), undo));
                        throw cause;
                    });
        } finally {
            failureHandler.end();
            tools.missing().replacing(false);
            tools.missing().look();
        }
    }

    private boolean provide(List<Bundle> bundles) {
        return bundles.stream().anyMatch(new CoreProviders(tools.context())::isThirdParty);
    }

    /** Lets no member open its data before a task has ended. */
    private void turn(boolean stopMember, SafeCaller.Task task) throws Throwable {
        if (stopMember) {
            tools.hold().end();
        }
        try {
            StartStop.beforeMember(tools.context(), () -> {
                task.run();
                tools.readiness().expect();
            });
        } finally {
            if (stopMember) {
                tools.hold().begin();
            } else {
                new CoreProviders(tools.context()).awaitSettled();
            }
        }
    }
}
