package dev.quoin.client.lock;

import com.google.protobuf.ByteString;
import dev.quoin.client.connection.Calls;
import dev.quoin.client.connection.DelayedTask;
import dev.quoin.client.lease.Leases;
import dev.quoin.client.lease.RenewedLease;
import dev.quoin.client.reconcile.Reconciler;
import dev.quoin.client.reconcile.Store;
import io.grpc.Status;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Serves a claim with a lease of its own, and queues again with a new lease if that one is lost during the wait. No two attempts
 * share a key, so whatever one leaves behind, even in a snapshot, ends with its lease.
 *
 * <p>A member that applies nothing may still pass renewals on. A waiter there would never learn of its turn, and keep all others
 * out. So it gives its lease up when the regular read of its {@link Contender} has had no answer for a TTL.
 *
 * <p>That read is made every 5 s, and the wait for its answer is at least 5 s.
 */
public final class Acquisition extends Reconciler implements Claim {
    /** A lock or election, and how a participant enters it. */
    public record Target(
            Store store, Leases leases, Contenders contenders, QueueKeys keys, Duration ttl, ByteString value) {
        /** Starts an acquisition, and returns what withdraws the claim, also after it was granted. Any thread may call both. */
        public Runnable acquire(Claim claim) {
            return acquire(claim, false);
        }

        /** A brief request writes nothing while the lock stays with its holder. */
        public Runnable acquire(Claim claim, boolean brief) {
            Request request = new Request(this, claim, brief);
            request.servedBy.start();
            return () -> store.transport.loop.execute(() -> request.servedBy.giveUp());
        }
    }

    private static final class Request {
        final Claim claim;
        Acquisition servedBy;

        Request(Target target, Claim claim, boolean brief) {
            this.claim = claim;
            servedBy = new Acquisition(target, this, brief);
        }
    }

    private static final Status STALLED =
            Status.UNAVAILABLE.withDescription("no member has answered a read for a TTL, so the request queues again");

    private final Target target;
    private final boolean brief;
    private final DelayedTask stall;
    private Request request;
    private @Nullable LocalQueue queue;
    private @Nullable RenewedLease lease;
    private @Nullable Runnable leaveQueue;
    private @Nullable Hold held;
    private boolean hadItsTurn;
    private boolean failing;
    private boolean decided;

    private Acquisition(Target target, Request request, boolean brief) {
        super(target.store());
        this.target = target;
        this.request = request;
        this.brief = brief;
        stall = new DelayedTask(store.transport, () -> {
            dropLease();
            retryIf(true, STALLED);
        });
    }

    @Override
    protected void step() {
        if (queue == null) {
            queue = target.contenders().queueOf(store, target.keys());
            if (brief) {
                queue.watchHolder(this, store, target.keys());
            } else {
                queue.add(this);
            }
        } else if (lease == null) {
            if (queue.isAdmitted(this)) {
                grantLease();
            }
        } else if (leaveQueue == null && queue.mayWrite(this)) {
            leaveQueue = target.contenders().enqueue(store, target.keys(), lease, target.value(), this);
            memberAnswered();
        }
    }

    private void grantLease() {
        await(
                target.leases().grant(target.ttl()),
                granted -> {
                    lease = granted;
                    request.claim.leased(granted);
                },
                failure -> retryIf(isTemporary(failure), failure));
    }

    @Override
    public void memberAnswered() {
        stall.cancel();
        if (!decided && leaveQueue != null) {
            long interval = store.connection.settings.checkInterval.toNanos();
            stall.schedule(interval + Math.max(target.ttl().toNanos(), interval));
        }
    }

    void queueChanged() {
        wake();
    }

    void looked(boolean free) {
        if (free) {
            request.claim.foundFree();
        } else {
            request.claim.queued();
        }
    }

    /** Whether its key was written, or a step has failed. One that keeps failing must not hold up those behind it. */
    boolean hasHadItsTurn() {
        return hadItsTurn;
    }

    boolean isFailing() {
        return failing;
    }

    boolean isAfter(long revision) {
        return held == null || (held.isHeld() && held.createRevision > revision);
    }

    private void endTurn() {
        if (!hadItsTurn && queue != null) {
            hadItsTurn = true;
            queue.advance();
        }
    }

    private void leaveLocalQueue() {
        if (queue != null) {
            queue.remove(this);
            queue = null;
        }
    }

    @Override
    public void granted(Hold hold) {
        if (decided) {
            return;
        }
        decided = true;
        held = hold;
        hold.ownsLease = true;
        endTurn();
        var unused = hold.lease.onEnd(this::leaveLocalQueue);
        // A holder that has lost the lock may still be running, so only its release hastens the lease's end.
        Calls.onDone(hold.ended, (released, lost) -> {
            if (lost != null) {
                hold.lease.close();
            }
        });
        Calls.onDone(hold.released, (released, never) -> store.transport.loop.execute(this::dropLease));
        finish();
        request.claim.granted(hold);
    }

    @Override
    public void failed(Status reason) {
        if (!decided) {
            dropLease();
            retryIf(reason.equals(Contender.EXPIRED) || reason.getCode() == Status.Code.NOT_FOUND, reason);
        }
    }

    @Override
    public void queued() {
        failing = false;
        resetBackoff();
        endTurn();
        if (!decided) {
            request.claim.queued();
        }
    }

    @Override
    public void retrying(Status reason) {
        failing = true;
        endTurn();
        if (!decided) {
            request.claim.retrying(reason);
        }
    }

    private void retryIf(boolean temporary, Status reason) {
        if (temporary && !isClientClosing()) {
            backOff(reason);
            retrying(reason);
        } else {
            refuse(reason);
        }
    }

    void refuse(Status reason) {
        withdraw();
        request.claim.failed(isClientClosing() ? Calls.CLIENT_CLOSED : reason);
    }

    /**
     * The client keeps its places while others wait for one. In a crowd with time limits, each request would otherwise be admitted
     * just before its limit, write a key at the end of the cluster's queue, and never get the lock.
     */
    private void giveUp() {
        Request leaving = request;
        if (queue != null) {
            for (Acquisition next : queue.movingUpTo(this)) {
                leaving.servedBy.serve(next.request);
                next.serve(leaving);
            }
        }
        leaving.servedBy.withdraw();
    }

    private void serve(Request other) {
        request = other;
        other.servedBy = this;
    }

    boolean canSwapWith(Acquisition other) {
        return isMovable()
                && other.isMovable()
                && store.isSameView(other.store)
                && target.ttl().equals(other.target.ttl());
    }

    private boolean isMovable() {
        return !decided && request.claim.takesAnyPlace();
    }

    private void withdraw() {
        decided = true;
        dropLease();
        finish();
        leaveLocalQueue();
    }

    private void dropLease() {
        RenewedLease dropped = lease;
        lease = null;
        stall.cancel();
        if (leaveQueue != null) {
            leaveQueue.run();
            leaveQueue = null;
        }
        if (dropped != null && !dropped.isRevoked()) {
            var unused = dropped.revoke();
        }
    }

    @Override
    protected void finished() {
        stall.cancel();
        if (!decided) {
            refuse(Calls.CLIENT_CLOSED);
        }
    }
}
