package dev.quoin.server.proposal;

import dev.quoin.api.auth.Identity;
import dev.quoin.api.server.Caller;
import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Reply;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import dev.quoin.rpc.etcdserverpb.RequestHeader;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether this member can serve a request in its present state, and starts the log entries of its callers. Permissions
 * have been checked before, in the package {@code access}. Alarms are not checked here: they refuse writes when entries
 * are applied, so that reads go on as in etcd.
 */
public final class Guard {

    /** The kinds of request that a learner or a fenced member treats differently. */
    public enum Action {
        READ,
        /** A range that is served from this member's state, without a read index. */
        SERIALIZABLE_READ,
        STATUS,
        WRITE,
        /** A copy of this member's store, which a learner serves from level 3.5 on. */
        SNAPSHOT,
        ADMINISTER
    }

    private final BooleanSupplier learner;
    private final EtcdError learnerRefusal;
    private final boolean learnerServesSnapshots;
    private final Function<Caller, Identity> identities;
    private final Function<Caller, Identity> revokers;
    private volatile boolean stopped;
    private volatile boolean fenced;
    private volatile boolean suspended;

    /**
     * @param learner whether this member is a learner now
     */
    public Guard(BooleanSupplier learner, CompatibilityLevel level) {
        this(learner, level, caller -> Identity.NONE, caller -> Identity.NONE);
    }

    public Guard(
            BooleanSupplier learner,
            CompatibilityLevel level,
            Function<Caller, Identity> identities,
            Function<Caller, Identity> revokers) {
        this.identities = identities;
        this.revokers = revokers;
        this.learner = learner;
        this.learnerServesSnapshots = level.atLeast(CompatibilityLevel.V3_5);
        this.learnerRefusal =
                level.atLeast(CompatibilityLevel.V3_6) ? EtcdError.NOT_FOR_LEARNER_FROM_3_6 : EtcdError.NOT_FOR_LEARNER;
    }

    /** Why the request is refused, or null. A learner serves only serializable reads, its status and snapshots. */
    public @Nullable EtcdError refusal(Action action) {
        if (stopped) {
            return EtcdError.STOPPED;
        }
        if ((fenced || suspended)
                && action != Action.STATUS
                && action != Action.ADMINISTER
                && action != Action.SNAPSHOT) {
            return fenced ? EtcdError.CORRUPT : EtcdError.STOPPED;
        }
        boolean own = action == Action.SERIALIZABLE_READ
                || action == Action.STATUS
                || (action == Action.SNAPSHOT && learnerServesSnapshots);
        return !own && learner.getAsBoolean() ? learnerRefusal : null;
    }

    /** Fails the reply and returns true if there is a {@link #refusal}. */
    public boolean refused(Action action, Reply<?> reply) {
        EtcdError refusal = refusal(action);
        if (refusal != null) {
            reply.failed(new MemberException(refusal));
        }
        return refusal != null;
    }

    /** An empty log entry whose header names the caller, for the check that every member makes when it is applied. */
    public InternalRaftRequest.Builder entry(Caller caller) {
        return entry(identities.apply(caller));
    }

    /** Like {@link #entry(Caller)}, for an entry that revokes a lease. */
    public InternalRaftRequest.Builder revocationEntry(Caller caller) {
        return entry(revokers.apply(caller));
    }

    private static InternalRaftRequest.Builder entry(Identity identity) {
        InternalRaftRequest.Builder entry = InternalRaftRequest.newBuilder();
        if (identity.revision() != 0) {
            entry.setHeader(
                    RequestHeader.newBuilder().setUsername(identity.user()).setAuthRevision(identity.revision()));
        }
        return entry;
    }

    /** Refuses reads and writes of keys from now on, because this member's data is corrupt. */
    public void fence() {
        fenced = true;
    }

    /** Refuses reads and writes of keys while this member may be apart from its cluster. */
    public void suspend(boolean now) {
        suspended = now;
    }

    public boolean isSuspended() {
        return suspended;
    }

    /** Refuses everything from now on. */
    public void stop() {
        stopped = true;
    }
}
