package dev.quoin.ctl.rebuild;

import dev.quoin.api.raft.HardState;
import dev.quoin.ctl.CommandException;
import dev.quoin.ctl.rebuild.RunningCluster.Source;
import dev.quoin.rpc.etcdserverpb.Member;
import dev.quoin.rpc.etcdserverpb.MemberAddRequest;
import dev.quoin.rpc.etcdserverpb.MemberRemoveRequest;
import dev.quoin.rpc.etcdserverpb.Metadata;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Replaces a member whose log is lost, or is of another history: one that went on under its id could vote twice in a term, and would have forgotten what
 * it acknowledged. The cluster gets a new member at the same peer URLs, and the directory an empty log of that member; its
 * data comes from the leader once it is started, with the flags that it always had.
 *
 * <p>If it is interrupted before the files are committed, the same command begins again.
 */
final class Replacement {

    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final DateTimeFormatter SUFFIX = DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss");

    private final RebuildOptions options;
    private final MemberDirectory directory;
    private final Consumer<String> progress;

    Replacement(RebuildOptions options, MemberDirectory directory, Consumer<String> progress) {
        this.options = options;
        this.directory = directory;
        this.progress = progress;
    }

    /** @param known the directory's member, or null to take the one that {@code --member} names */
    String run(RunningCluster cluster, @Nullable Member known) throws IOException, CommandException {
        if (directory.running()) {
            throw new CommandException("stop the member first: it must be replaced by a new one");
        }
        Member lost = known == null ? lost(cluster) : known;
        // A mistyped directory has no log either, and shows no lock of the member that runs elsewhere.
        if (cluster.source(lost) != null) {
            throw new CommandException("member " + lost.getName() + " is running, so its log is not lost; nothing was"
                    + " changed. Check --member, --data-dir and --wal-dir, or stop the member to replace it");
        }
        Source through = cluster.sources(lost.getID()).stream()
                .filter(source -> source.status().getLeader() != 0)
                .findFirst()
                .orElseThrow(() -> new CommandException("no other voting member is reachable and has a leader;"
                        + " start a majority of the members, and try again"));
        long deadline = System.nanoTime() + options.timeout().toNanos();
        directory.beginReplacement(lost);
        for (Member listed : cluster.members()) {
            // One without client URLs has never run, so an interrupted replacement has added it.
            if (listed.getID() == lost.getID()
                    || (listed.getClientURLsCount() == 0
                            && listed.getPeerURLsList().equals(lost.getPeerURLsList()))) {
                progress.accept("removing member " + lost.getName() + " (" + Long.toHexString(listed.getID())
                        + ") from the cluster");
                withRetries(
                        deadline,
                        () -> through.access()
                                .cluster()
                                .memberRemove(MemberRemoveRequest.newBuilder()
                                        .setID(listed.getID())
                                        .build()));
            }
        }
        progress.accept("adding it again at " + String.join(",", lost.getPeerURLsList()));
        long id = withRetries(
                        deadline,
                        () -> through.access()
                                .cluster()
                                .memberAdd(MemberAddRequest.newBuilder()
                                        .addAllPeerURLs(lost.getPeerURLsList())
                                        .build()))
                .getMember()
                .getID();
        // A hard state, even one without a vote, tells a member that restarts from one that bootstraps a cluster.
        Path aside = directory.replace(
                Metadata.newBuilder().setNodeID(id).setClusterID(cluster.id()).build(),
                new HardState(through.status().getRaftTerm(), 0, 0),
                LocalDateTime.now(ZoneOffset.UTC).format(SUFFIX));
        return "Member " + lost.getName() + " now has ID " + Long.toHexString(id) + "; its old files are in " + aside
                + ". Start it with its usual flags; the leader will send it the data.";
    }

    private Member lost(RunningCluster cluster) throws IOException, CommandException {
        List<Member> candidates = Stream.concat(cluster.members().stream(), directory.memberBeingReplaced().stream())
                .toList();
        String wanted = options.member();
        if (wanted == null) {
            throw new CommandException("--member NAME is required; the members are "
                    + candidates.stream().map(Member::getName).distinct().toList());
        }
        return candidates.stream()
                .filter(member -> member.getName().equals(wanted)
                        || Long.toHexString(member.getID()).equals(wanted))
                .findFirst()
                .orElseThrow(() -> new CommandException("the cluster has no member " + wanted + "; add it with"
                        + " 'etcdctl member add NAME --peer-urls=URL', and start it on an empty --data-dir with"
                        + " --initial-cluster-state=existing"));
    }

    /** A change of membership. */
    private interface Change<T> {
        T ask();
    }

    /** The cluster refuses a change while the one before it is going on, or members do not know each other long enough. */
    private <T> T withRetries(long deadline, Change<T> change) throws CommandException {
        while (true) {
            try {
                return change.ask();
            } catch (StatusRuntimeException e) {
                if (System.nanoTime() - deadline > 0) {
                    throw new CommandException("the membership change failed: " + Refusal.text(e));
                }
                progress.accept("the membership change failed, retrying: " + Refusal.text(e));
                LockSupport.parkNanos(RETRY_NANOS);
            }
        }
    }
}
