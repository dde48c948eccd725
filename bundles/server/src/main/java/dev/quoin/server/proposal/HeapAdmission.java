package dev.quoin.server.proposal;

import dev.quoin.api.server.EtcdError;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import dev.quoin.rpc.etcdserverpb.Request;
import dev.quoin.server.apply.HeapCosts;
import dev.quoin.server.apply.HeapLimit;
import dev.quoin.server.apply.Outcome;
import dev.quoin.server.proposal.Proposals.Completion;

/** Refuses a request before it is proposed if it would take the replicated state beyond its share of the heap. Any thread. */
final class HeapAdmission implements Proposals.Admission {

    /**
     * Up to this size the v2 tree and the accounts may grow while NOSPACE is raised, as in etcd, where the alarm is about the
     * database alone. Beyond it they may not: the alarm may be that of a member with a smaller heap.
     */
    private static final long OTHER_BYTES_DURING_ALARM = 4 << 20;

    private final HeapLimit limit;
    private final HeapCosts costs;
    private final NoSpaceAlarm alarm;

    HeapAdmission(HeapLimit limit, NoSpaceAlarm alarm) {
        this.limit = limit;
        this.costs = limit.costs();
        this.alarm = alarm;
    }

    @Override
    public long reserve(InternalRaftRequest request, Completion completion) {
        long keys = costs.ofKeys(request);
        return keys > 0 ? reserve(keys, completion) : reserveOthers(costs.ofOthers(request), completion);
    }

    @Override
    public long reserve(Request request, Completion completion) {
        long bytes = costs.of(request);
        if (bytes > 0 && !limit.allowsTreeGrowth(bytes)) {
            refuse(completion);
            return REFUSED;
        }
        return reserveOthers(bytes, completion);
    }

    @Override
    public void release(long bytes) {
        limit.release(bytes);
    }

    private long reserveOthers(long bytes, Completion completion) {
        if (bytes > 0 && alarm.raised() && limit.otherBytes() + bytes > OTHER_BYTES_DURING_ALARM) {
            refuse(completion);
            return REFUSED;
        }
        return bytes == 0 ? 0 : reserve(bytes, completion);
    }

    private long reserve(long bytes, Completion completion) {
        HeapLimit.Verdict verdict = limit.reserve(bytes);
        if (verdict == HeapLimit.Verdict.FITS) {
            return bytes;
        }
        if (verdict == HeapLimit.Verdict.FULL) {
            alarm.raiseUnlessQuorumHasRoom(() -> refuse(completion));
        } else if (verdict == HeapLimit.Verdict.BUSY) {
            completion.complete(Outcome.failed(EtcdError.TOO_MANY_REQUESTS));
        } else {
            refuse(completion);
        }
        return REFUSED;
    }

    private static void refuse(Completion completion) {
        completion.complete(Outcome.failed(EtcdError.NO_SPACE));
    }
}
