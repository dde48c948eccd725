package dev.quoin.ctl.local;

import dev.quoin.ctl.CommandException;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Runs the members of {@code bin/etcd-local-cluster} and reports their state. */
final class LocalCluster {

    private static final Duration READY_MAX = Duration.ofMinutes(2);
    private static final long POLL_WHILE_STARTING_MILLIS = 200;
    private static final long POLL_MILLIS = 2_000;

    private final LocalOptions options;
    private final List<LocalMember> members;
    private final MemberPages pages = new MemberPages();
    private volatile boolean stopping;

    LocalCluster(LocalOptions options) {
        this.options = options;
        this.members = IntStream.range(0, options.members())
                .mapToObj(number -> new LocalMember(options, number))
                .toList();
    }

    void run() throws CommandException, IOException, InterruptedException {
        Files.createDirectories(options.data());
        Runtime.getRuntime().addShutdownHook(new Thread(this::stop, "stop"));
        for (LocalMember member : members) {
            member.start();
        }
        StateTable shown = awaitComplete();
        System.out.println(shown);
        System.out.println("export ETCDCTL_API=3 ETCDCTL_ENDPOINTS="
                + members.stream().map(LocalMember::clientUrl).collect(Collectors.joining(",")));
        System.out.println("Logs: " + options.data().resolve("*.log") + ". Ctrl-C stops all members.");
        while (members.stream().anyMatch(member -> member.ended() == null)) {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            StateTable now = state();
            if (!now.equals(shown) && !stopping) {
                System.out.println();
                System.out.println(now);
                shown = now;
            }
        }
        throw new CommandException("all members have exited; see their logs in " + options.data());
    }

    private StateTable awaitComplete() throws CommandException, IOException, InterruptedException {
        long begun = System.nanoTime();
        while (true) {
            for (LocalMember member : members) {
                if (member.ended() != null) {
                    throw new CommandException(
                            member.name() + " exited with " + member.ended() + ":\n" + member.lastLines());
                }
            }
            StateTable now = state();
            if (now.complete()) {
                return now;
            }
            if (System.nanoTime() - begun > READY_MAX.toNanos()) {
                throw new CommandException("the cluster is not healthy after " + READY_MAX.toSeconds() + " s:\n" + now);
            }
            TimeUnit.MILLISECONDS.sleep(POLL_WHILE_STARTING_MILLIS);
        }
    }

    private StateTable state() throws InterruptedException {
        List<StateTable.Row> rows = new ArrayList<>();
        for (LocalMember member : members) {
            rows.add(pages.row(member));
        }
        return new StateTable(rows);
    }

    /** A terminal's Ctrl-C reaches the members too, but a signal sent to this process alone does not. */
    private void stop() {
        stopping = true;
        members.forEach(LocalMember::stop);
        try {
            for (LocalMember member : members) {
                member.await();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
