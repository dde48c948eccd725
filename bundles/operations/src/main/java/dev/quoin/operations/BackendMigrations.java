package dev.quoin.operations;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.Backends;
import dev.quoin.api.backend.InstalledBackend;
import dev.quoin.api.backend.MoveCanceledException;
import dev.quoin.api.backend.MoveProgress;
import dev.quoin.api.backend.MoveRefusedException;
import dev.quoin.api.backend.StoreMove;
import dev.quoin.api.operations.Operation;
import dev.quoin.api.operations.OperationException;
import dev.quoin.api.operations.Step;
import dev.quoin.api.operations.Step.Outcome;
import dev.quoin.api.trial.CallCounter;
import dev.quoin.api.trial.EngineSwitch;
import dev.quoin.operations.work.RunningOperation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Runs a switch of the storage engine, or a defragmentation, as an operation. */
final class BackendMigrations {
    private final MemberTracker tracker;
    private final Predicate<String> installed;

    /** @param installed whether there is a bundle of this name, running or not */
    BackendMigrations(MemberTracker tracker, Predicate<String> installed) {
        this.tracker = tracker;
        this.installed = installed;
    }

    /** Throws if no engine of this name is running. */
    void check(String engine) throws OperationException {
        List<InstalledBackend> engines = tracker.engines();
        if (engines.stream().noneMatch(one -> one.name().equals(engine))) {
            String bundle = "backend." + engine;
            if (installed.test(bundle)) {
                throw new OperationException(
                        "the storage engine " + engine + " is not running", "quoin bundle start " + bundle);
            }
            throw new OperationException(
                    "no storage engine " + engine + " is installed",
                    "Installed engines: "
                            + engines.stream().map(InstalledBackend::name).collect(Collectors.joining(", "))
                            + ". To add one, install its feature (quoin features) or its jar (quoin bundle install).");
        }
    }

    @Nullable
    String switchTo(RunningOperation operation, String engine) throws OperationException {
        Backends backends = require(tracker.backends());
        return carry(operation, progress -> backends.switchTo(engine, progress));
    }

    @Nullable
    String switchTo(RunningOperation operation, String engine, Duration trial, CallCounter calls)
            throws OperationException {
        if (trial.isZero()) {
            return switchTo(operation, engine);
        }
        EngineSwitch engines = require(tracker.engineSwitch());
        return carry(
                operation,
                listener -> engines.switchTo(engine, trial, calls, progress -> {
                    if (progress.step() == MoveProgress.Step.CHECK && progress.millisLeft() < 0) {
                        operation.now("trying the new engine", Step.Amount.NONE);
                    } else {
                        listener.accept(progress);
                    }
                }));
    }

    @Nullable
    String defragment(RunningOperation operation) throws OperationException {
        Backends backends = require(tracker.backends());
        return carry(operation, backends::defragment);
    }

    /** The store migration in progress, however it was started. */
    Optional<Operation> underWay() {
        Backends backends = tracker.backends();
        StoreMove move = backends == null ? null : backends.current();
        return move == null ? Optional.empty() : Optional.of(new ObservedMigration(move));
    }

    private static <T> T require(@Nullable T service) throws OperationException {
        if (service == null) {
            throw new OperationException("the bundle dev.quoin.backend is not running", "quoin bundle start backend");
        }
        return service;
    }

    @FunctionalInterface
    private interface Beginning {
        StoreMove begin(Consumer<MoveProgress> progress) throws MoveRefusedException;
    }

    private static @Nullable String carry(RunningOperation operation, Beginning beginning) throws OperationException {
        try {
            StoreMove move = beginning.begin(progress -> tell(operation, progress));
            operation.cancelBy(move::cancel);
            move.await();
            return MigrationMessages.done(move);
        } catch (MoveRefusedException e) {
            throw new OperationException(String.valueOf(e.getMessage()), advice(e.reason()), e);
        } catch (MoveCanceledException e) {
            operation.end(Outcome.CANCELLED, MigrationMessages.givenUp(e), "");
            return null;
        } catch (BackendException e) {
            throw new OperationException(MigrationMessages.givenUp(e), MigrationMessages.AFTER_FAILURE, e);
        }
    }

    private static void tell(RunningOperation operation, MoveProgress progress) {
        if (!progress.step().isEnd()) {
            operation.now(MigrationMessages.doing(progress.step()), MigrationMessages.amount(progress));
        }
    }

    private static String advice(MoveRefusedException.Reason reason) {
        return switch (reason) {
            case NOT_INSTALLED -> "quoin backend list shows what is installed.";
            case ACTIVE_ALREADY -> "";
            case BUSY -> "quoin follow shows the running operation; quoin cancel cancels it.";
            case NO_ROOM -> "Free enough space for a second copy, or compact first (etcdctl compaction REVISION).";
            case NOT_SERVING -> "quoin status shows the cause.";
        };
    }
}
