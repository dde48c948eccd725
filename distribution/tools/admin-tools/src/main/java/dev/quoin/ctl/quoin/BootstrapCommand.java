package dev.quoin.ctl.quoin;

import dev.quoin.common.datadir.DataLayout;
import dev.quoin.ctl.CommandException;
import dev.quoin.os.FailureText;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** {@code quoin bootstrap}, which leaves {@link DataLayout#BOOTSTRAP_REQUEST} for a member that waits without data. */
@Command(
        name = "bootstrap",
        description = {
            "Lets members with --members and --initial-cluster-state=existing form a new, empty cluster, once.",
            "Start the members, and run this on one of them. The cluster forms when all listed members run and none has"
                    + " data. To bring back a cluster that has had data, restore a backup instead."
        },
        mixinStandardHelpOptions = true)
final class BootstrapCommand implements Callable<Integer> {
    private static final long POLL_MILLIS = 100;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @ParentCommand
    private Quoin quoin = new Quoin();

    @Option(
            names = "--wait",
            paramLabel = "SECONDS",
            description = "How long to wait for the member to start (default: ${DEFAULT-VALUE}).")
    private int waitSeconds = 120;

    @Override
    public Integer call() throws CommandException, InterruptedException {
        if (quoin.dataDirectory().isEmpty()) {
            throw new CommandException("give the member's data directory with --data-dir");
        }
        Path data = Path.of(quoin.dataDirectory());
        Path snap = data.resolve(DataLayout.MEMBER).resolve(DataLayout.SNAP);
        Path request = snap.resolve(DataLayout.BOOTSTRAP_REQUEST);
        try {
            awaitEmptyMember(data, snap);
            Files.write(request, new byte[0]);
        } catch (AccessDeniedException e) {
            throw new CommandException("permission denied in " + data + "; run this as the member's user", e);
        } catch (IOException e) {
            throw new CommandException("cannot write " + request + ": " + FailureText.of(e, request), e);
        }
        spec.commandLine()
                .getOut()
                .println("The members may bootstrap an empty cluster, once. They do so when all of them run.");
        spec.commandLine().getOut().flush();
        return 0;
    }

    /** A member has a new ID only while it looks for its cluster. */
    private void awaitEmptyMember(Path data, Path snap) throws IOException, CommandException, InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(waitSeconds);
        for (boolean first = true; ; first = false) {
            if (exists(snap.resolve(DataLayout.BACKEND)) || exists(snap.resolve(DataLayout.ETCD_DATABASE))) {
                throw new CommandException(data + " has a cluster's data, so there is nothing to bootstrap");
            } else if (exists(snap.resolve(DataLayout.NEW_ID))) {
                return;
            } else if (System.nanoTime() - deadline >= 0) {
                throw new CommandException("no member with --members has started in " + data
                        + "; check --data-dir, start the member, and run this again");
            } else if (first) {
                spec.commandLine().getErr().println("Waiting for the member to start in " + data);
                spec.commandLine().getErr().flush();
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    /** {@link Files#exists} would take a denied permission for a missing file. */
    private static boolean exists(Path file) throws IOException {
        try {
            Files.readAttributes(file, BasicFileAttributes.class);
            return true;
        } catch (NoSuchFileException e) {
            return false;
        }
    }
}
