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
 * {@code etcdutl rebuild}: downloads another member's database, checks it, and places it in this member's data directory. A stopped member
 * installs the database at its next start, and a running member reopens its data at once to install it.
 *
 * <p>The member keeps its ID, because its WAL stays unchanged, with the term, the vote and the acknowledged entries. The database's index
 * must be at least that of the newest {@code .snap} file, where the WAL begins, so that no entry is missing between database and WAL.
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
        this.replacement = new Replacement(options, directory, progress);
    }

    /** Rebuilds the member, or replaces it if it cannot keep its ID, and returns a summary for the user. */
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
            return rebuildWithSameId(cluster, self.get());
        }
    }

    private String rebuildWithSameId(RunningCluster cluster, Member self) throws IOException, CommandException {
        for (int attempt = 1; attempt <= ATTEMPTS_MAX; attempt++) {
            Source source = chooseSource(cluster, self);
            long requiredIndex;
            try {
                requiredIndex = directory.newestSnapshotIndex();
            } catch (WalException e) {
                throw new CommandException("cannot read the WAL: " + e.getMessage()
                        + "; start the member so that it can repair it, or move the *.wal files out of "
                        + directory.wal() + " and pass --member " + self.getName() + " to replace the member");
            }
            progress.accept("downloading the database of " + source.member().getName() + " from "
                    + source.access().url());
            long downloadedIndex = download.fetch(source.access(), directory.prepareDownloadFile());
            if (downloadedIndex < requiredIndex) {
                progress.accept(source.member().getName() + " is behind this member, whose WAL starts at index "
                        + requiredIndex);
                directory.discardDownload();
                continue;
            }
            directory.handOver();
            progress.accept("the member keeps its present data in "
                    + directory.data().resolve(DataLayout.BEFORE_REBUILD + downloadedIndex)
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

    private Source chooseSource(RunningCluster cluster, Member self) throws IOException, CommandException {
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
