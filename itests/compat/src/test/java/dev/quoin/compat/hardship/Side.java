package dev.quoin.compat.hardship;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Distribution;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Release;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Server.Kind;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** One side of the comparison: three members of one kind, and the troubles that are in force on them. */
final class Side implements Closeable {

    static final int MEMBERS = 3;

    /** What a row needs of its members. Rows with the same setup share a cluster. */
    enum Setup {
        PLAIN,
        VOLUMES,
        FAKED_CLOCKS,
        FREQUENT_SNAPSHOTS,
        SMALL_QUOTA
    }

    private final Cluster cluster;
    private volatile List<Server> members;
    private final Map<Server, Volume> volumes = new HashMap<>();
    private final Deque<Closeable> troubles = new ArrayDeque<>();

    private Side(Cluster cluster) {
        this.cluster = cluster;
        this.members = cluster.members();
    }

    /** A side that does not run yet. */
    static Side of(Path directory, Kind kind) throws IOException {
        return new Side(Cluster.linked(
                Files.createDirectories(directory),
                Collections.nCopies(MEMBERS, kind),
                member -> member.at(Release.INSTALLED).variables(Map.of("QUOIN_HEAP", "256m"))));
    }

    void start(Setup setup) throws IOException {
        for (Server member : members) {
            if (setup == Setup.VOLUMES) {
                Volume volume = Volume.mount(member.data());
                volumes.put(member, volume);
                member.command(volume.command(
                        member.kind() == Kind.QUOIN ? Distribution.program("etcd") : Release.INSTALLED.server()));
            } else if (setup == Setup.FAKED_CLOCKS && member.kind() == Kind.QUOIN) {
                setClock(member, "+0");
                member.variables(Map.of(
                        "LD_PRELOAD",
                                Program.output("faketime", "-m", "-f", "+0", "printenv", "LD_PRELOAD")
                                        .strip(),
                        "FAKETIME_TIMESTAMP_FILE", clockFile(member).toString(),
                        "FAKETIME_CACHE_DURATION", "1",
                        "FAKETIME_DONT_FAKE_MONOTONIC", "1",
                        "FAKETIME_FORCE_MONOTONIC_FIX", "0"));
            } else if (setup == Setup.FREQUENT_SNAPSHOTS) {
                member.flags("--snapshot-count=" + SlowLink.SNAPSHOT_COUNT);
            } else if (setup == Setup.SMALL_QUOTA) {
                member.flags("--quota-backend-bytes=" + Rewriting.QUOTA_BYTES);
            }
        }
        cluster.start();
    }

    /** Sets the offset of a member's wall clock, in libfaketime's syntax. */
    static void setClock(Server member, String offset) throws IOException {
        Path next = Files.writeString(Path.of(clockFile(member) + ".next"), offset + "\n");
        Files.move(next, clockFile(member), StandardCopyOption.ATOMIC_MOVE);
    }

    private static Path clockFile(Server member) {
        return Path.of(member.data() + ".clock");
    }

    /** Puts the present leader first among the members. */
    void assignRoles() {
        List<Server> ordered = new ArrayList<>(members);
        Server leader = Await.that("a leader")
                .until(() -> ordered.stream().filter(Side::leads).findFirst(), Optional::isPresent)
                .orElseThrow();
        Collections.swap(ordered, 0, ordered.indexOf(leader));
        members = List.copyOf(ordered);
    }

    /** As {@link #assignRoles}, but keeps the order if no member leads: on slow disks, etcd may elect none. */
    void assignRolesIfLed() {
        List<Server> ordered = new ArrayList<>(members);
        members.stream()
                .filter(Side::leads)
                .findFirst()
                .ifPresent(leader -> Collections.swap(ordered, 0, ordered.indexOf(leader)));
        members = List.copyOf(ordered);
    }

    /** By the metric, because etcd's Status call waits for a slow disk. */
    private static boolean leads(Server member) {
        return member.page("/metrics").contains("\netcd_server_is_leader 1");
    }

    /** Kills members and starts them again, as a supervisor does, and gives them time to end or to become healthy. */
    void restart(List<Server> chosen) throws IOException {
        chosen.forEach(Server::kill);
        for (Server member : chosen) {
            member.launch();
        }
        Trial.poll(
                Await.LIMIT,
                () -> ended().size() > 1 || chosen.stream().allMatch(member -> member.hasExited() || healthy(member)));
    }

    static boolean healthy(Server member) {
        return member.page("/health").contains("\"health\":\"true\"");
    }

    List<Server> ended() {
        return members.stream().filter(Server::hasExited).toList();
    }

    List<Server> members() {
        return members;
    }

    List<Server> peersOf(Server member) {
        return members.stream().filter(peer -> !peer.equals(member)).toList();
    }

    Cluster cluster() {
        return cluster;
    }

    Volume volume(Server member) {
        return Objects.requireNonNull(volumes.get(member), "the row's setup has no volumes");
    }

    /** Deletes the data of a member that does not run. */
    void wipe(Server member) throws IOException {
        if (volumes.isEmpty()) {
            member.wipe();
        } else {
            volume(member).wipe();
        }
    }

    /** Notes how a trouble is ended. */
    void endWith(Closeable end) {
        troubles.push(end);
    }

    void endTroubles() throws IOException {
        while (!troubles.isEmpty()) {
            troubles.pop().close();
        }
    }

    @Override
    public void close() throws IOException {
        try {
            endTroubles();
        } finally {
            cluster.close();
            volumes.values().forEach(Volume::close);
        }
    }
}
