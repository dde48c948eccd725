package dev.quoin.deploy.local;

import dev.quoin.api.deploy.ManagedBundles;
import dev.quoin.api.operations.Operation;
import dev.quoin.api.operations.OperationException;
import dev.quoin.api.operations.Operations;
import dev.quoin.api.operations.Step;
import dev.quoin.deploy.format.Artifact;
import dev.quoin.deploy.format.DeployException;
import dev.quoin.deploy.plan.Change;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Runs one change as an operation of the bundle {@code operations}, whose deadlines see to it that each operation ends. */
record OperationRunner(Services services, JarStore jars) {
    private static final long CANCEL_POLL_MILLIS = 500;

    /** Starts an operation. */
    interface Start {
        Operation on(ManagedBundles managed) throws OperationException, DeployException;
    }

    /** Runs an operation to its end, or until the bundle {@code operations} restarts. */
    void run(Change change, Start start, Consumer<String> progress) throws DeployException {
        ManagedBundles managed = services.awaitIdleBundles();
        try {
            Operation operation = start.on(managed.withStepTimeout(services.stepTimeout));
            while (!operation.step().isLast() && managed.equals(services.bundles.get())) {
                report(operation.step(), progress);
                if (services.abandoned.getAsBoolean()) {
                    operation.cancel();
                    services.pause(CANCEL_POLL_MILLIS);
                }
                services.pause();
            }
            requireSuccess(change, operation.step());
        } catch (OperationException e) {
            // If a local command came first, the change is planned again after it.
            if (!Services.isBusy(managed)) {
                throw new DeployException("cannot " + change.describe() + ": " + e.reason(), e);
            }
        }
    }

    /** The command gives up when it sees no change, so a long step without a percentage reports its minutes. */
    private static void report(Step step, Consumer<String> progress) {
        Step.Amount amount = step.amount();
        long minutes = TimeUnit.MILLISECONDS.toMinutes(step.elapsedMillis());
        if (!step.text().isEmpty()) {
            progress.accept(step.text()
                    + (amount.keysTotal() == 0 ? "" : ", " + percent(amount) + " %")
                    + (minutes == 0 ? "" : ", after " + minutes + " min"));
        }
    }

    /** Rounds down to a multiple of five, because the command prints a line for each new text. */
    private static long percent(Step.Amount amount) {
        return 5 * (20 * amount.keys() / amount.keysTotal());
    }

    static void requireSuccess(Change change, Step step) throws DeployException {
        if (step.isLast() && step.outcome() != Step.Outcome.DONE) {
            throw new DeployException("cannot " + change.describe() + ": " + step.text());
        }
    }

    Operation begin(Operations operations, Change change) throws OperationException, DeployException {
        List<Path> files = new ArrayList<>();
        for (Artifact jar : change.jars()) {
            if (!jars.has(jar.sha256())) {
                throw new DeployException("the member's copy of " + jar.label() + " is missing or damaged");
            }
            files.add(jars.path(jar.sha256()));
        }
        return switch (change.kind()) {
            case INSTALL -> operations.install(files);
            case UPDATE -> operations.update(change.name(), files.get(0));
            case REVERT -> operations.revert(change.name());
            case START -> operations.start(change.name());
            case SWITCH -> operations.switchBackend(change.name());
            case UNINSTALL -> operations.uninstall(change.name());
            case STOP -> operations.stop(change.name());
        };
    }
}
