package dev.quoin.client.lock;

import com.google.protobuf.ByteString;
import dev.quoin.client.connection.Calls;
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
 */
public final class Acquisition extends Reconciler implements Claim {
    /** A lock or election, and how a participant enters it. */
    public record Target(
            Store store, Leases leases, Contenders contenders, QueueKeys keys, Duration ttl, ByteString value) {
        /** Starts an acquisition, and returns what withdraws the claim, also after it was granted. Any thread may call both. */
        public Runnable acquire(Claim claim) {
            Acquisition acquisition = new Acquisition(this, claim);
            acquisition.start();
            return () -> acquisition.submit(acquisition::withdraw);
        }
    }

    private final Target target;
    private final Claim claim;
    private @Nullable RenewedLease lease;
    private Runnable leaveQueue = () -> {};
    private boolean decided;

    private Acquisition(Target target, Claim claim) {
        super(target.store());
        this.target = target;
        this.claim = claim;
    }

    @Override
    protected void step() {
        if (lease == null) {
            await(
                    target.leases().grant(target.ttl()),
                    granted -> {
                        lease = granted;
                        leaveQueue = target.contenders().enqueue(store, target.keys(), granted, target.value(), this);
                        claim.leased(granted);
                    },
                    failure -> retryIf(isTemporary(failure), failure));
        }
    }

    @Override
    public void granted(Hold hold) {
        if (decided) {
            return;
        }
        decided = true;
        // A holder that has lost the lock may still be running, so only its release hastens the lease's end.
        Calls.onDone(hold.ended, (released, lost) -> {
            if (lost != null) {
                hold.lease.close();
            }
        });
        Calls.onDone(hold.released, (released, never) -> store.transport.loop.execute(this::dropLease));
        finish();
        claim.granted(hold);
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
        resetBackoff();
        if (!decided) {
            claim.queued();
        }
    }

    @Override
    public void retrying(Status reason) {
        if (!decided) {
            claim.retrying(reason);
        }
    }

    private void retryIf(boolean temporary, Status reason) {
        if (temporary && !isClientClosing()) {
            backOff(reason);
            claim.retrying(reason);
        } else {
            withdraw();
            claim.failed(isClientClosing() ? Calls.CLIENT_CLOSED : reason);
        }
    }

    private void withdraw() {
        decided = true;
        dropLease();
        finish();
    }

    private void dropLease() {
        RenewedLease dropped = lease;
        lease = null;
        if (dropped != null) {
            leaveQueue.run();
            var unused = dropped.revoke();
        }
    }

    @Override
    protected void finished() {
        if (!decided) {
            retryIf(false, Calls.CLIENT_CLOSED);
        }
    }
}
