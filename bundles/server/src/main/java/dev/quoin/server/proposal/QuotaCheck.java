package dev.quoin.server.proposal;

import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Reply;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.server.apply.HeapLimit;
import dev.quoin.server.apply.Quota;
import org.jspecify.annotations.Nullable;

/** Refuses a write that would exceed the quota before it is proposed, after raising the NOSPACE alarm. Any thread. */
public final class QuotaCheck {

    private final Quota quota;
    private final NoSpaceAlarm alarm;

    public QuotaCheck(Quota quota, NoSpaceAlarm alarm) {
        this.quota = quota;
        this.alarm = alarm;
    }

    /** Makes {@code proposals} check each request against the {@link HeapLimit}. Call it before the first proposal. */
    public void guard(Proposals proposals) {
        HeapLimit limit = quota.heapLimit();
        if (limit != null) {
            proposals.admitBy(new HeapAdmission(limit, alarm));
        }
    }

    public boolean refused(PutRequest request, Reply<?> reply) {
        return refused(quota.admits(request), reply);
    }

    public boolean refused(TxnRequest request, Reply<?> reply) {
        return refused(quota.admits(request), reply);
    }

    /** As {@link Quota#deletionLimit}. */
    public @Nullable HeapLimit deletionLimit() {
        return quota.deletionLimit();
    }

    public boolean leaseRefused(Reply<?> reply) {
        return refused(quota.admitsLease(), reply);
    }

    private boolean refused(boolean admitted, Reply<?> reply) {
        if (!admitted) {
            alarm.raiseThen(() -> reply.failed(new MemberException(EtcdError.NO_SPACE)));
        }
        return !admitted;
    }
}
