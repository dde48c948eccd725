package dev.quoin.server.service.kv;

import com.google.protobuf.ByteString;
import dev.quoin.api.server.Caller;
import dev.quoin.rpc.etcdserverpb.AlarmMember;
import dev.quoin.rpc.etcdserverpb.AlarmRequest;
import dev.quoin.rpc.etcdserverpb.AlarmType;
import dev.quoin.rpc.etcdserverpb.CompactionRequest;
import dev.quoin.rpc.etcdserverpb.DeleteRangeRequest;
import dev.quoin.rpc.etcdserverpb.DeleteRangeResponse;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.server.apply.HeapLimit;
import dev.quoin.server.proposal.Proposals;
import dev.quoin.server.service.MemberContext;
import dev.quoin.server.service.RequestPipeline;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks after a store that fills up. Under NOSPACE, the retention {@code auto} gives up the history, and a member with it or with
 * {@code --members} disarms the quota's alarm once there is room. A member that nobody compacts warns when it is half full. The timer's thread.
 */
public final class StoreGrowth {

    private static final Logger LOG = LoggerFactory.getLogger(StoreGrowth.class);
    private static final double WARNING_SHARE = 0.5;

    /** The margin keeps the alarm from returning with the next write. */
    private static final double ROOM_SHARE = 0.95;

    /** The runs for which a compaction gets to free the space. */
    private static final int COMPACTION_RUNS = 3;

    private static final ByteString OWN_KEY = ByteString.copyFromUtf8("_quoin/compaction");
    private static final long HOUR_NANOS = TimeUnit.HOURS.toNanos(1);

    private final MemberContext member;
    private final RequestPipeline pipeline;
    private final AutoCompaction compaction;
    private final AtomicInteger pending = new AtomicInteger();
    private int fullRuns;
    private volatile long ownRevision;
    private long compactRevision;
    private long compactedAt;
    private long warnedAt;
    private volatile String warning = "";

    StoreGrowth(MemberContext member, RequestPipeline pipeline, AutoCompaction compaction) {
        this.member = member;
        this.pipeline = pipeline;
        this.compaction = compaction;
        compactedAt = member.clock().nanos();
        warnedAt = compactedAt - HOUR_NANOS;
    }

    /** Returns the warning about a store that is not compacted, or the empty string. Any thread. */
    public String warning() {
        return warning;
    }

    /**
     * Returns whether the quota applies to the size in use, and its alarm ends by itself. The engines reuse freed space, so a member without an
     * operator is spared etcd's defragmentation. Otherwise the retention {@code auto} would give up the history of a full store, and gain no
     * room by that. Any thread.
     */
    boolean reusesFreedSpace() {
        return member.options().isListed() || isAuto();
    }

    private boolean isAuto() {
        return compaction.isAuto(member.membership().defaultRetention().isAuto());
    }

    /** Call it every second while the member serves. */
    public void run() {
        warnUnlessCompacted();
        List<AlarmMember> alarms = member.alarms().get(AlarmType.NOSPACE);
        if (alarms.isEmpty() || pending.get() > 0) {
            fullRuns = 0;
            return;
        }
        if (isAuto() && member.loop().leading()) {
            dropHistory(alarms);
        }
        for (AlarmMember alarm : alarms) {
            if (isResponsibleFor(alarm)
                    && reusesFreedSpace()
                    && !member.alarms().temporary(alarm)
                    && member.quota().usedShare() < ROOM_SHARE) {
                LOG.info("the store is below its quota again; disarming alarm NOSPACE");
                pipeline.noSpace().disarm(alarm.getMemberID(), counted());
            }
        }
    }

    private void dropHistory(List<AlarmMember> alarms) {
        long revision = member.keyValues().revision();
        if (revision > compactRevision) {
            fullRuns = 0;
            LOG.atWarn().addKeyValue("revision", revision).log("the store is full; compacting all of its history");
            propose(entry().setCompaction(CompactionRequest.newBuilder().setRevision(revision)), counted());
        } else if (++fullRuns >= COMPACTION_RUNS
                && revision != ownRevision
                && usedShare() >= HeapLimit.NEARLY_REACHED) {
            fullRuns = 0;
            addRevision(alarms);
        }
    }

    /**
     * As in etcd, a compaction keeps the deletions of its own revision, so the keys of the last deletion still take their room in the index.
     * No client can add the revision that frees them while the alarm refuses puts. So the alarm is lifted for one put.
     */
    private void addRevision(List<AlarmMember> alarms) {
        boolean temporary = alarms.stream().allMatch(member.alarms()::temporary);
        for (AlarmMember alarm : alarms) {
            propose(
                    entry().setAlarm(AlarmRequest.newBuilder()
                            .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
                            .setAlarm(AlarmType.NOSPACE)
                            .setMemberID(alarm.getMemberID())),
                    counted());
        }
        propose(entry().setPut(PutRequest.newBuilder().setKey(OWN_KEY)), counted());
        Proposals.Completion done = counted();
        propose(entry().setDeleteRange(DeleteRangeRequest.newBuilder().setKey(OWN_KEY)), outcome -> {
            if (outcome.response() instanceof DeleteRangeResponse deleted && deleted.getDeleted() > 0) {
                ownRevision = deleted.getHeader().getRevision();
            }
            Runnable raised = () -> done.complete(outcome);
            if (temporary) {
                pipeline.noSpace().raiseUnlessQuorumHasRoom(raised);
            } else {
                pipeline.noSpace().raiseThen(raised);
            }
        });
    }

    private InternalRaftRequest.Builder entry() {
        return pipeline.guard().entry(Caller.LOCAL);
    }

    private void propose(InternalRaftRequest.Builder entry, Proposals.Completion completion) {
        pipeline.proposals().proposeAsLeader(member.loop().term(), entry, completion);
    }

    private double usedShare() {
        HeapLimit heap = member.quota().heapLimit();
        return Math.max(member.quota().usedShare(), heap == null ? 0 : heap.usedShare());
    }

    /** The leader stands in for a member that is down or removed. */
    private boolean isResponsibleFor(AlarmMember alarm) {
        return alarm.getMemberID() == member.id()
                || (member.loop().leading() && !pipeline.connections().reachable(alarm.getMemberID()));
    }

    private Proposals.Completion counted() {
        pending.incrementAndGet();
        return outcome -> pending.decrementAndGet();
    }

    /** A client may do the compactions, as Kubernetes does. */
    private void warnUnlessCompacted() {
        long now = member.clock().nanos();
        if (compactRevision != member.keyValues().compactRevision()) {
            compactRevision = member.keyValues().compactRevision();
            compactedAt = now;
        }
        boolean neglected = !compaction.isOn()
                && compactRevision < member.keyValues().revision()
                && (compactRevision <= 0 || now - compactedAt >= HOUR_NANOS);
        double share = neglected ? usedShare() : 0;
        warning = share < WARNING_SHARE
                ? ""
                : "the store is " + Math.round(100 * share)
                        + " % full, and its history is not being compacted; set --auto-compaction-retention, or writes will fail with NOSPACE";
        if (!warning.isEmpty() && now - warnedAt >= HOUR_NANOS) {
            warnedAt = now;
            LOG.warn(warning);
        }
    }
}
