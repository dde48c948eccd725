package dev.quoin.server.service.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.Bucket;
import dev.quoin.common.datadir.RestartRevision;
import dev.quoin.common.datadir.StoreSchema;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.MemberInquiry;
import dev.quoin.server.membership.PeerSoftware;
import dev.quoin.server.membership.RevisionRaise;
import dev.quoin.server.service.MemberContext;
import dev.quoin.server.service.RequestPipeline;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives members that were restored separately a revision from the clock, before they serve. The restore could not choose it, because each
 * member would have got another one.
 *
 * <p>If a member is etcd or an earlier release, which cannot apply a {@link RevisionRaise}, the cluster keeps the restore's revision. A member
 * that is not running is passed over: the log is cut after the entry, so that member gets a snapshot.
 */
final class RestoredRevision {
    private static final Logger LOG = LoggerFactory.getLogger(RestoredRevision.class);

    private static final long NONE = 0;
    private static final long RETRY_MILLIS = 200;
    private static final Duration ANSWER_TIME = Duration.ofSeconds(5);

    /** The leader proposes first, because each proposal costs every member a checkpoint. */
    private static final long FOLLOWER_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** Members are usually started together, and one that is a little late may be etcd. */
    private static final long ABSENT_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** A member that is connected would get the entry, so it has to answer. After this time it counts as etcd, and the clock is not waited for either. */
    private static final long SILENT_NANOS = TimeUnit.SECONDS.toNanos(60);

    private final MemberContext member;
    private final RequestPipeline pipeline;
    private final MemberInquiry inquiry;

    /** {@link #NONE} unless the member has started on a restored store to which nothing was written. */
    private final long restored;

    private volatile boolean kept;

    RestoredRevision(MemberContext member, RequestPipeline pipeline) throws BackendException {
        this.member = member;
        this.pipeline = pipeline;
        inquiry = new MemberInquiry(member.peers(), member.clusterId(), ANSWER_TIME);
        long revision = member.keyValues().revision();
        byte[] marked = member.store().get(Bucket.META, StoreSchema.RESTORED_REVISION.getBytes(UTF_8));
        restored = Arrays.equals(marked, RestartRevision.key(revision)) ? revision : NONE;
    }

    /** Runs {@code serve} on the apply thread once the revision is decided. Call it there, when the member has caught up. */
    void whenDecided(Runnable serve) {
        if (isDecided()) {
            serve.run();
        } else {
            LOG.info("the cluster was restored; agreeing on its new revision before serving clients");
            ask(member.clock().nanos(), () -> member.loop().betweenApplies(serve));
        }
    }

    /** A write shows that another member has kept the revision, and serves. Any thread. */
    boolean isDecided() {
        return restored == NONE || kept || member.keyValues().revision() != restored;
    }

    private void ask(long begun, Runnable serve) {
        if (isDecided()) {
            serve.run();
            return;
        }
        List<ClusterMember> others = member.membership().members().stream()
                .filter(other -> other.id() != member.id())
                .toList();
        var unused = MemberInquiry.askOthers(others, member.id(), other -> PeerSoftware.ask(inquiry, other))
                .thenAccept(answers -> pipeline.timer().now(() -> decide(others, answers, begun, serve)));
    }

    private void decide(List<ClusterMember> others, Map<Long, PeerSoftware> answers, long begun, Runnable serve) {
        long waited = member.clock().nanos() - begun - (member.loop().leading() ? 0 : FOLLOWER_NANOS);
        long now = member.clock().wallMillis();
        Runnable again = () -> pipeline.timer().after(RETRY_MILLIS, () -> ask(begun, serve));
        boolean waits = waited < 0 || (waited < SILENT_NANOS && RestartRevision.isJustAheadOfClock(restored, now));
        for (ClusterMember other : others) {
            PeerSoftware software = answers.get(other.id());
            boolean connected = member.transport().activeSince(other.id()) != 0;
            if (software == null ? connected && waited >= SILENT_NANOS : !software.raisesRevision()) {
                keep(other, software == null ? "unknown, because it does not answer" : software.release());
                serve.run();
                return;
            }
            waits |= software == null && (connected || waited < ABSENT_NANOS);
        }
        if (waits || isDecided()) {
            again.run();
        } else {
            pipeline.proposals()
                    .propose(
                            RevisionRaise.entry(restored, RestartRevision.alone(restored, now)),
                            outcome -> again.run());
        }
    }

    private void keep(ClusterMember other, String release) {
        if (!isDecided()) {
            LOG.atWarn()
                    .addKeyValue("remote-member-name", other.name())
                    .addKeyValue("remote-release", release)
                    .addKeyValue("revision", restored)
                    .log("the cluster keeps the revision of its restore, because a member cannot agree on another;"
                            + " if clients have seen higher revisions, restore all members again with --bump-revision");
        }
        kept = true;
    }
}
