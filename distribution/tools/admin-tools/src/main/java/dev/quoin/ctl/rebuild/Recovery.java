package dev.quoin.ctl.rebuild;

import dev.quoin.ctl.CommandException;
import dev.quoin.ctl.rebuild.RunningCluster.History;
import dev.quoin.ctl.rebuild.RunningCluster.Source;
import dev.quoin.rpc.etcdserverpb.Member;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** Waiting for a running member that a database was handed to. One thread. */
final class Recovery {

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long BETWEEN_LINES_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final MemberDirectory directory;
    private final Consumer<String> progress;
    private final long deadline;
    private long lastLine = System.nanoTime();

    Recovery(RebuildOptions options, MemberDirectory directory, Consumer<String> progress) {
        this.directory = directory;
        this.progress = progress;
        this.deadline = System.nanoTime() + options.timeout().toNanos();
    }

    /** Whether the member took the database over; false where it could not use it. */
    boolean awaitTaken() throws CommandException {
        while (directory.isDownloadPending()) {
            pause("waiting for the member to install the database", "; it will do so at its next start");
        }
        return !directory.isDownloadRefused();
    }

    /** Waits until the member answers and has the same history as another one. */
    String awaitServing(RunningCluster cluster, Member self, Source other) throws IOException, CommandException {
        progress.accept("the member has installed the database");
        long revision = other.status().getHeader().getRevision();
        while (true) {
            Source serving = cluster.source(self);
            History own = serving == null ? null : RunningCluster.history(serving.access(), revision);
            History right = RunningCluster.history(other.access(), revision);
            if (own != null && own.equals(right)) {
                return "Member " + self.getName() + " is serving again; hash " + Integer.toHexString(own.hash())
                        + " at revision " + revision + " matches "
                        + other.member().getName() + ".";
            }
            if (own != null && right != null && own.compacted() == right.compacted()) {
                throw new CommandException("member " + self.getName() + " still differs from "
                        + other.member().getName() + " at revision " + revision
                        + "; compare the members with 'etcdctl endpoint hashkv --cluster', and choose the"
                        + " source with --from");
            }
            if (own != null && right != null) {
                revision = Math.max(revision, Math.max(own.compacted(), right.compacted()) + 1);
            }
            pause("waiting for the member to become ready", "");
        }
    }

    private void pause(String what, String hint) throws CommandException {
        long now = System.nanoTime();
        if (now - deadline > 0) {
            throw new CommandException("timed out " + what + " (--timeout)" + hint);
        }
        if (now - lastLine > BETWEEN_LINES_NANOS) {
            lastLine = now;
            progress.accept(what);
        }
        LockSupport.parkNanos(POLL_NANOS);
    }
}
