package dev.quoin.ctl.rebuild;

import dev.quoin.api.wal.WalException;
import dev.quoin.common.datadir.DataLayout;
import dev.quoin.ctl.CommandException;
import dev.quoin.ctl.offline.OfflineMember;
import dev.quoin.ctl.rebuild.RunningCluster.Source;
import dev.quoin.rpc.etcdserverpb.Member;
import dev.quoin.rpc.etcdserverpb.Metadata;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * {@code etcdutl rebuild}: fetches another member's database, checks it, and lays it beside the member's own, which the
 * member then replaces: at its next opening, and one that runs opens itself again at once.
 *
 * <p>Why the id can stay: the log is untouched, and with it term, vote and acknowledged entries. The database must have
 * reached the newest {@code .snap}, where the log begins, so that no entry is missing between the two.
 */
final class Rebuild {

    private static final int ATTEMPTS_MAX = 3;

    private final RebuildOptions options;
    private final Consumer<String> progress;
    private final MemberDirectory directory;
    private final Download download;
    private final Replacement replacement;

    Rebuild(OfflineMember member, RebuildOptions options, Consumer<String> progress) {
        this.options = options;
        this.progress = progress;
        this.directory = new MemberDirectory(member);
        this.download = new Download(member.disk(), member.images(), progress);
        this.replacement = new Replacement(options, directory, member.logs(), progress);
    }

    /** Returns a summary for the user. */
    String run() throws IOException, CommandException {
        Optional<Metadata> identity = directory.identity();
        try (RunningCluster cluster = new RunningCluster(options, progress)) {
            if (identity.isPresent() && identity.get().getClusterID() != cluster.id()) {
                throw new CommandException("--endpoints belong to cluster " + Long.toHexString(cluster.id())
                        + ", but the directory belongs to cluster "
                        + Long.toHexString(identity.get().getClusterID()) + "; check --endpoints and --data-dir");
            }
            Optional<Member> self = identity.flatMap(own -> cluster.member(own.getNodeID()));
            if (self.isEmpty()) {
                progress.accept(
                        identity.isPresent()
                                ? "member " + Long.toHexString(identity.get().getNodeID()) + " is no longer in the"
                                        + " cluster"
                                : "no WAL found in " + directory.wal() + ": the member must be replaced");
                return replacement.run(cluster, null);
            }
            if (directory.hasOtherHistory()) {
                progress.accept("member " + self.get().getName()
                        + " has another history than the cluster, so it cannot keep its WAL and its ID");
                return replacement.run(cluster, self.get());
            }
            progress.accept("member " + self.get().getName() + " ("
                    + Long.toHexString(self.get().getID())
                    + (directory.fenced() ? ") is fenced" : ") is not fenced")
                    + (directory.running() ? " and is running" : " and is not running"));
            return keepingItsId(cluster, self.get());
        }
    }

    private String keepingItsId(RunningCluster cluster, Member self) throws IOException, CommandException {
        for (int attempt = 1; attempt <= ATTEMPTS_MAX; attempt++) {
            Source source = source(cluster, self);
            long needed;
            try {
                needed = directory.newestSnapshot();
            } catch (WalException e) {
                throw new CommandException("cannot read the WAL: " + e.getMessage()
                        + "; start the member so that it can repair it, or move the *.wal files out of "
                        + directory.wal() + " and pass --member " + self.getName() + " to replace the member");
            }
            progress.accept("downloading the database of " + source.member().getName() + " from "
                    + source.access().url());
            long reached = download.fetch(source.access(), directory.part());
            if (reached < needed) {
                progress.accept(
                        source.member().getName() + " is behind this member, whose WAL starts at index " + needed);
                directory.discard();
                continue;
            }
            directory.commit();
            progress.accept("the member keeps its present data in "
                    + directory.data().resolve(DataLayout.BEFORE_REBUILD + reached)
                    + "; delete that when you no longer need it");
            if (!directory.running()) {
                return "The database is in place. Start member " + self.getName() + " to install it and lift the"
                        + " fence.";
            }
            if (new Recovery(options, directory, progress).awaitTaken()) {
                return new Recovery(options, directory, progress).awaitServing(cluster, self, source);
            }
            progress.accept("the member has moved past the downloaded database; retrying");
        }
        throw new CommandException("every downloaded database was older than this member's WAL; try again, or"
                + " choose an up-to-date member with --from");
    }

    private Source source(RunningCluster cluster, Member self) throws IOException, CommandException {
        List<Source> sources = cluster.sources(self.getID());
        if (options.from() == null) {
            int voters = (int) cluster.members().stream()
                    .filter(member -> !member.getIsLearner())
                    .count();
            return new SourceChoice(voters, progress).among(sources);
        }
        return sources.stream()
                .filter(source -> source.member().getClientURLsList().contains(options.from()))
                .findFirst()
                .orElseThrow(() -> new CommandException(
                        "--from " + options.from() + " is not the client URL of another reachable voting member;"
                                + " give a URL exactly as 'etcdctl member list' prints it"));
    }
}
