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
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Runs one change as an operation of the bundle {@code operations}, whose deadlines see to it that each operation ends. */
record OperationRunner(Services services, JarStore jars) {
    private static final long CANCEL_POLL_MILLIS = 500;
    /** The launcher's refresh of the bundle {@code operations} takes less than this. */
    private static final Duration ABSENCE_MAX = Duration.ofMinutes(2);

    /** Starts an operation. */
    interface Start {
        Operation on(ManagedBundles managed) throws OperationException, DeployException;
    }

    /** Waits until the bundle {@code operations} runs. */
    ManagedBundles present() throws DeployException {
        long since = System.nanoTime();
        while (true) {
            services.requireRunning();
            ManagedBundles present = services.bundles.get();
            if (present != null) {
                return present;
            } else if (System.nanoTime() - since > ABSENCE_MAX.toNanos()) {
                throw new DeployException("the bundle operations is not running; restart the member");
            }
            services.pause();
        }
    }

    /** Waits until no operation is in progress, and throws if none can begin. */
    ManagedBundles idle() throws DeployException {
        while (true) {
            ManagedBundles present = present();
            boolean busy = isBusy(present.operations());
            String stuck = services.guards().map(ManagedBundles::stuck).orElse("");
            if (!stuck.isEmpty()) {
                throw new DeployException(stuck);
            } else if (!busy) {
                return present;
            }
            services.pause();
        }
    }

    static boolean isBusy(Operations operations) {
        return operations
                .latest()
                .filter(operation -> !operation.step().isLast())
                .isPresent();
    }

    /** Runs an operation to its end, or until the bundle {@code operations} restarts. */
    void run(Change change, Start start, BooleanSupplier abandoned, Consumer<String> progress) throws DeployException {
        ManagedBundles managed = idle();

        try {
            Operation operation = start.on(managed.withStepTimeout(services.stepTimeout));
            while (!operation.step().isLast() && managed.equals(services.bundles.get())) {
                report(operation.step(), progress);
                if (abandoned.getAsBoolean()) {
                    operation.cancel();
                    services.pause(CANCEL_POLL_MILLIS);
                }
                services.pause();
            }
            requireSuccess(change, operation.step());
        } catch (OperationException e) {
            // If a local command came first, the change is planned again after it.
            if (!isBusy(managed.operations())) {
                throw new DeployException("cannot " + change.describe() + ": " + e.reason(), e);
            }
        }
    }

    /** The minutes show the command that a step without a percentage is alive, as it is while it meets its deadline. */
    private static void report(Step step, Consumer<String> progress) {
        Step.Amount amount = step.amount();
        long minutes = TimeUnit.MILLISECONDS.toMinutes(step.elapsedMillis());
        if (!step.text().isEmpty()) {
            progress.accept(step.text()
                    + (amount.keysTotal() == 0 ? "" : ", " + 5 * (20 * amount.keys() / amount.keysTotal()) + " %")
                    + (minutes == 0 ? "" : ", after " + minutes + " min"));
        }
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
