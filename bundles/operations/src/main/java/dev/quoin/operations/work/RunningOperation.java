package dev.quoin.operations.work;

import dev.quoin.api.operations.Operation;
import dev.quoin.api.operations.Step;
import dev.quoin.api.operations.Step.Amount;
import dev.quoin.api.operations.Step.Outcome;
import dev.quoin.api.trial.Secrets;
import dev.quoin.common.errors.SafeCaller;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An operation's current step, and the listeners that follow it. */
public final class RunningOperation implements Operation {
    private static final Logger LOG = LoggerFactory.getLogger(RunningOperation.class);

    private final String name;
    private final OperationPolicy policy;
    private final LongSupplier nanos;
    private final long began;
    private final List<Consumer<Step>> listeners = new ArrayList<>();
    private Step step;
    private BooleanSupplier canceller = () -> false;
    private boolean cancelledEarly;

    /** @param nanos a monotonic clock */
    public RunningOperation(String name, OperationPolicy policy, LongSupplier nanos) {
        this.policy = policy;
        this.name = name;
        this.nanos = nanos;
        this.began = nanos.getAsLong();
        this.step = new Step(name, "", Outcome.UNDER_WAY, "", Amount.NONE, 0);
    }

    @Override
    public String name() {
        return name;
    }

    OperationPolicy policy() {
        return policy;
    }

    @Override
    public synchronized Step step() {
        return step;
    }

    @Override
    public synchronized void listen(Consumer<Step> listener) {
        if (tell(listener, step) && !step.isLast()) {
            listeners.add(listener);
        }
    }

    @Override
    public synchronized void forget(Consumer<Step> listener) {
        listeners.remove(listener);
    }

    @Override
    public synchronized boolean cancel() {
        return !step.isLast() && canceller.getAsBoolean();
    }

    /** Makes {@link #cancel} remember a request that arrives before {@link #cancelBy} is called. */
    synchronized void keepCancel() {
        canceller = () -> {
            cancelledEarly = true;
            return true;
        };
    }

    /** Sets the action for {@link #cancel}, which must not block. Runs it now if a cancellation was remembered. */
    public synchronized void cancelBy(BooleanSupplier asked) {
        canceller = asked;
        if (cancelledEarly) {
            var unused = asked.getAsBoolean();
        }
    }

    /** Logs and publishes a new step. */
    public void now(String text) {
        LOG.info("{}: {}", name, text);
        set(text, Outcome.UNDER_WAY, "", Amount.NONE);
    }

    /** Publishes a step with the progress of a copy. */
    public void now(String text, Amount amount) {
        set(text, Outcome.UNDER_WAY, "", amount);
    }

    /** Publishes the last step. Later steps are ignored. */
    public void end(Outcome outcome, String text, String advice) {
        if (outcome == Outcome.FAILED) {
            LOG.atError().addKeyValue("advice", advice).log(name + " failed: " + text);
        } else {
            LOG.info("{}: {}", name, text);
        }
        set(text, outcome, advice, step().amount());
    }

    private synchronized void set(String text, Outcome outcome, String advice, Amount amount) {
        if (step.isLast()) {
            return;
        }
        Step next =
                new Step(name, Secrets.mask(text), outcome, advice, amount, (nanos.getAsLong() - began) / 1_000_000);
        step = next;
        listeners.removeIf(listener -> !tell(listener, next));
        if (next.isLast()) {
            listeners.clear();
        }
    }

    private static boolean tell(Consumer<Step> listener, Step step) {
        return SafeCaller.run(() -> listener.accept(step), e -> LOG.debug("an operation listener failed", e));
    }
}
