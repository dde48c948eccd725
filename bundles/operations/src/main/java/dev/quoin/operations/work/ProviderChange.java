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
public record ProviderChange(UpdateContext context) {

    /**
     * Throws after a failure, when the member is back on its earlier providers.
     *
     * @param removes whether the bundles are removed, and not added
     * @param change starts or stops the bundles
     * @param finish runs once the member works with the change, and makes it permanent
     */
    void run(
            RunningOperation operation,
            List<Bundle> bundles,
            boolean removes,
            SafeCaller.Task change,
            SafeCaller.Task finish,
            SafeCaller.Task undo)
            throws OperationException {
        Readiness readiness = context.readiness();
        // The bundles' own components are not compared: they come or go with the change.
        Baseline before = context.check()
                .baseline(List.of(), List.of(), readiness.goal(), operation.policy())
                .ofQuoinWithout(bundles, context.framework())
                .forRemoval(removes);
        FailureHandler failureHandler = FailureHandler.begin(context.framework(), readiness);
        ChangeNotice notice = ChangeNotice.of(
                context.framework(),
                bundles.stream().map(InstalledBundles::name).collect(Collectors.toSet()));
        context.missing().replacing(true);
        try (notice) {
            SafeCaller.run(
                    () -> {
                        boolean provided = provide(bundles);
                        turn(provided, change);
                        context.check().verifyStarted(bundles);
                        if (provided || provide(bundles)) {
                            operation.now("restarting the member");
                            context.check().verify(before, readiness::failure);
                            context.check().watchProviders(before, readiness::failure);
                        }
                        finish.run();
                    },
                    thrown -> {
                        OperationException cause = OperationThread.explained(operation, thrown);
                        operation.now("it failed (" + cause.reason() + "); rolling back");
                        new Rollback(context.check(), readiness, context.launcher())
                                .run(operation, before, failureHandler, cause, () -> turn(provide(bundles), undo));
                        throw cause;
                    });
        } finally {
            failureHandler.end();
            context.missing().replacing(false);
            context.missing().look();
        }
    }

    private boolean provide(List<Bundle> bundles) {
        return bundles.stream().anyMatch(new CoreProviders(context.framework())::isThirdParty);
    }

    /** Lets no member open its data before a task has ended. */
    private void turn(boolean stopMember, SafeCaller.Task task) throws Throwable {
        if (stopMember) {
            context.hold().end();
        }
        try {
            StartStop.beforeMember(context.framework(), () -> {
                task.run();
                context.readiness().expect();
            });
        } finally {
            if (stopMember) {
                context.hold().begin();
            } else {
                new CoreProviders(context.framework()).awaitSettled();
            }
        }
    }
}
