package dev.quoin.server.service.cluster;

import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.api.server.EtcdError.Code;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Reply;
import dev.quoin.rpc.etcdserverpb.DowngradeRequest;
import dev.quoin.rpc.etcdserverpb.DowngradeResponse;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import dev.quoin.rpc.etcdserverpb.ResponseHeader;
import dev.quoin.rpc.membershippb.DowngradeInfoSetRequest;
import dev.quoin.server.membership.Version;
import dev.quoin.server.membership.VersionState;
import dev.quoin.server.proposal.Guard;
import dev.quoin.server.proposal.Guard.Action;
import dev.quoin.server.proposal.Proposals;
import dev.quoin.server.proposal.ReadIndexes;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The Downgrade request: validates, enables or cancels a downgrade by one minor version. The leader carries it out.
 *
 * <p>Enabling and canceling are answered, whereas with etcd 3.5 they take effect but time out. A target below 3.4 is
 * refused, because etcd 3.4 cannot apply the entry.
 */
public final class Downgrades {

    /** The entry that enables a downgrade exists from cluster version 3.5 on. */
    private static final Version LOWEST_TARGET = Version.of(CompatibilityLevel.V3_4);

    private final VersionState versions;
    private final Proposals proposals;
    private final ReadIndexes reads;
    private final Guard guard;
    private final Supplier<ResponseHeader> header;

    public Downgrades(
            VersionState versions,
            Proposals proposals,
            ReadIndexes reads,
            Guard guard,
            Supplier<ResponseHeader> header) {
        this.versions = versions;
        this.proposals = proposals;
        this.reads = reads;
        this.guard = guard;
        this.header = header;
    }

    /** The entry that enables a downgrade to a version, or ends the one in progress. */
    public static InternalRaftRequest.Builder entry(Optional<Version> target) {
        return InternalRaftRequest.newBuilder()
                .setDowngradeInfoSet(DowngradeInfoSetRequest.newBuilder()
                        .setEnabled(target.isPresent())
                        .setVer(target.map(Version::toString).orElse("")));
    }

    public void handle(DowngradeRequest request, Reply<DowngradeResponse> reply) {
        if (!from(CompatibilityLevel.V3_5)) {
            reply.failed(new MemberException(
                    Code.UNIMPLEMENTED, "unknown method Downgrade for service etcdserverpb.Maintenance"));
            return;
        }
        if (guard.refused(Action.ADMINISTER, reply)) {
            return;
        }
        switch (request.getAction()) {
            case VALIDATE -> validate(request.getVersion(), false, reply);
            case ENABLE -> validate(request.getVersion(), true, reply);
            case CANCEL -> reads.whenLinearizable(reply, () -> cancel(reply));
            case UNRECOGNIZED -> reply.failed(new MemberException("etcdserver: unknown method"));
        }
    }

    private void validate(String text, boolean enable, Reply<DowngradeResponse> reply) {
        Optional<Version> target =
                Version.parse(text).or(() -> Version.parse(text + ".0")).map(Version::cluster);
        if (target.isEmpty()) {
            reply.failed(
                    new MemberException(Code.INVALID_ARGUMENT, "etcdserver: wrong downgrade target version format"));
            return;
        }
        reads.whenLinearizable(reply, () -> {
            Optional<MemberException> refusal = refusal(target.get());
            if (refusal.isPresent()) {
                reply.failed(refusal.get());
            } else if (enable) {
                propose(target, reply);
            } else {
                reply.done(response());
            }
        });
    }

    private Optional<MemberException> refusal(Version target) {
        Optional<Version> current = Version.parse(versions.clusterVersion());
        if (current.isEmpty()) {
            return Optional.of(new MemberException(
                    Code.FAILED_PRECONDITION, "etcdserver: cluster version not found during downgrade"));
        }
        if (!target.nextMinor().equals(current.get()) || target.below(LOWEST_TARGET)) {
            return Optional.of(
                    new MemberException(Code.INVALID_ARGUMENT, "etcdserver: invalid downgrade target version"));
        }
        return versions.downgradeTarget()
                .map(running -> new MemberException(
                        Code.FAILED_PRECONDITION, "etcdserver: cluster has a downgrade job in progress"));
    }

    private void cancel(Reply<DowngradeResponse> reply) {
        if (versions.downgradeTarget().isPresent()) {
            propose(Optional.empty(), reply);
        } else if (from(CompatibilityLevel.V3_6)) {
            reply.done(response());
        } else {
            reply.failed(new MemberException(Code.FAILED_PRECONDITION, "etcdserver: no inflight downgrade job"));
        }
    }

    private void propose(Optional<Version> target, Reply<DowngradeResponse> reply) {
        proposals.propose(entry(target), Proposals.answering(reply, this::response));
    }

    /** etcd 3.5 answers {@code 3.5.0}, later releases {@code 3.6}. */
    private DowngradeResponse response() {
        String version = versions.clusterVersion();
        return DowngradeResponse.newBuilder()
                .setHeader(header.get())
                .setVersion(
                        from(CompatibilityLevel.V3_6)
                                ? Version.parse(version).map(Version::series).orElse(version)
                                : version)
                .build();
    }

    private boolean from(CompatibilityLevel level) {
        return versions.own().level().atLeast(level);
    }
}
