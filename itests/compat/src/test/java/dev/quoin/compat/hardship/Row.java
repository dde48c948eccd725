package dev.quoin.compat.hardship;

import dev.quoin.compat.hardship.Side.Setup;
import dev.quoin.compat.hardship.Troubles.Trouble;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * One row of the table: a trouble in one or more stages, and the members that have it.
 *
 * <p>The names of these rows need an explanation:
 *
 * <ul>
 *   <li>{@code clock-jump}: a clock is 8 days off. Only Quoin's clock jumps, because Go reads the clock without libc.
 *   <li>{@code distance-*}: that round-trip time between all members, or to one follower. A client renews 300 leases at
 *       each member, and then the leader dies.
 *   <li>{@code slow-link-*}: a follower catches up on 30 MB at 10 Mbit/s and 60 ms, and may receive at most twice as
 *       many bytes from a leader.
 *   <li>{@code many-leases}: at each member, one client renews 3,000 leases of 10 s on one stream, with the members 2
 *       ms apart.
 *   <li>{@code slow-readers}: 100 watchers read 5 MB each at 50 kB/s, while other clients write and renew leases.
 *   <li>{@code bursts}: many large requests and responses on one connection.
 *   <li>{@code haproxy}, {@code haproxy-tcp} and {@code nginx}: the bursts, the slow readers and a watch that is silent
 *       for 70 s, through Debian's proxies with the manual's settings.
 *   <li>{@code haproxy-shared}: the same without {@code max-reuse 0}, and without the bursts of large responses, which
 *       Debian 12's HAProxy then cuts off.
 *   <li>{@code stopped-behind-*}: one member refuses connections, and no put through the load balancer may fail.
 * </ul>
 */
record Row(String trouble, Target target, Setup setup, Script script) {

    /** An election takes several syncs, and may have to be repeated. */
    private static final Duration ON_SLOW_DISKS = Duration.ofSeconds(60);

    enum Target {
        FOLLOWER,
        LEADER,
        ALL;

        List<Server> of(Side side) {
            return switch (this) {
                case FOLLOWER -> side.members().subList(Side.MEMBERS - 1, Side.MEMBERS);
                case LEADER -> side.members().subList(0, 1);
                case ALL -> side.members();
            };
        }

        /** The client port of the first of these members. */
        int port(Side side) {
            return of(side).get(0).clientPort();
        }

        Trial.Action get(Trouble trouble) {
            return side -> {
                for (Server member : of(side)) {
                    trouble.begin(side, member);
                }
            };
        }
    }

    @FunctionalInterface
    interface Script {
        void run(Trial trial, Target target) throws IOException;
    }

    /** Such as {@code full-disk/leader}. */
    String name() {
        return trouble + "/" + target.name().toLowerCase(Locale.ROOT);
    }

    /** In the order of their setups. */
    static List<Row> all() {
        List<Row> rows = new ArrayList<>();
        add(rows, "slow-disk", Setup.VOLUMES, Row::slowDisk, Target.values());
        add(rows, "nearly-full-disk", Setup.VOLUMES, Row::nearlyFullDisk, Target.values());
        add(rows, "full-disk", Setup.VOLUMES, Row::fullDisk, Target.values());
        add(rows, "read-only-disk", Setup.VOLUMES, Row::readOnlyDisk, Target.values());
        add(rows, "unreadable-disk", Setup.VOLUMES, Row::unreadableDisk, Target.values());
        add(rows, "pause", Setup.PLAIN, Row::pause, Target.FOLLOWER, Target.LEADER);
        add(rows, "cannot-send", Setup.PLAIN, partition(true), Target.FOLLOWER, Target.LEADER);
        add(rows, "cannot-receive", Setup.PLAIN, partition(false), Target.FOLLOWER, Target.LEADER);
        for (int millis : List.of(2, 60, 400)) {
            add(rows, "distance-" + millis + "ms", Setup.PLAIN, distance(millis), Target.ALL);
        }
        add(rows, "distance-400ms", Setup.PLAIN, distance(400), Target.FOLLOWER);
        add(rows, "many-leases", Setup.PLAIN, Row::manyLeases, Target.ALL);
        add(
                rows,
                "slow-readers",
                Setup.PLAIN,
                (trial, target) -> SlowReaders.run(trial, target::port),
                Target.FOLLOWER,
                Target.LEADER);
        add(rows, "bursts", Setup.PLAIN, Row::bursts, Target.FOLLOWER, Target.LEADER);
        add(rows, "haproxy-shared", Setup.PLAIN, LoadBalancer.HAPROXY_SHARED::run, Target.LEADER, Target.ALL);
        add(rows, "nginx", Setup.PLAIN, LoadBalancer.NGINX::run, Target.LEADER);
        add(rows, "haproxy-tcp", Setup.PLAIN, LoadBalancer.HAPROXY_TCP::run, Target.ALL);
        add(rows, "haproxy", Setup.PLAIN, LoadBalancer.HAPROXY::run, Target.ALL);
        add(rows, "stopped-behind-haproxy-tcp", Setup.PLAIN, LoadBalancer.HAPROXY_TCP::skipStoppedMember, Target.ALL);
        add(rows, "stopped-behind-haproxy", Setup.PLAIN, LoadBalancer.HAPROXY::skipStoppedMember, Target.ALL);
        add(rows, "stopped-behind-nginx", Setup.PLAIN, LoadBalancer.NGINX::skipStoppedMember, Target.ALL);
        // The snapshot comes first, while the store holds little more than what the follower misses.
        add(rows, "slow-link-snapshot", Setup.FREQUENT_SNAPSHOTS, SlowLink.BY_SNAPSHOT::run, Target.FOLLOWER);
        add(rows, "slow-link-log", Setup.FREQUENT_SNAPSHOTS, SlowLink.BY_LOG::run, Target.FOLLOWER);
        add(rows, "clock-jump", Setup.FAKED_CLOCKS, Row::clockJump, Target.values());
        add(
                rows,
                "quota",
                Setup.SMALL_QUOTA,
                (trial, all) -> trial.load("rewriting at 90 %", Rewriting::run),
                Target.ALL);
        return rows;
    }

    private static void add(List<Row> rows, String trouble, Setup setup, Script script, Target... targets) {
        for (Target target : targets) {
            rows.add(new Row(trouble, target, setup, script));
        }
    }

    private static void slowDisk(Trial trial, Target target) throws IOException {
        trial.stage("syncs take 1 s", ON_SLOW_DISKS, target.get(Troubles::slowSyncs));
        if (target == Target.ALL) {
            trial.stage("the leader dies", ON_SLOW_DISKS, Troubles::killLeader);
        }
    }

    private static void nearlyFullDisk(Trial trial, Target target) throws IOException {
        trial.stage("150 MiB free", target.get(Troubles.freeSpace(150)));
        trial.stage("20 MiB free", target.get(Troubles.freeSpace(20)));
    }

    private static void fullDisk(Trial trial, Target target) throws IOException {
        trial.stage("no byte free, the data grows", side -> {
            target.get(Troubles::fullDisk).on(side);
            Troubles.growStore(side);
        });
        trial.stage("restarted", side -> side.restart(target.of(side)));
    }

    private static void readOnlyDisk(Trial trial, Target target) throws IOException {
        trial.stage("writes fail with EROFS", target.get(Troubles::failingWrites));
        trial.stage("restarted on a read-only mount", side -> {
            target.get(Troubles::readOnlyMount).on(side);
            side.restart(target.of(side));
        });
    }

    private static void unreadableDisk(Trial trial, Target target) throws IOException {
        trial.stage("the store's files have mode 000", target.get(Troubles::unreadableStore));
        trial.stage("restarted", side -> {
            target.of(side).forEach(Server::kill);
            target.get(Troubles::unreadableStore).on(side);
            side.restart(target.of(side));
        });
    }

    private static void pause(Trial trial, Target target) throws IOException {
        trial.stage("SIGSTOP", target.get(Troubles::pause));
    }

    private static Script partition(boolean outbound) {
        return (trial, target) -> trial.stage("one-way partition", target.get(Troubles.oneWayPartition(outbound)));
    }

    private static Script distance(int millis) {
        return (trial, target) -> {
            trial.stage("round trips take " + millis + " ms", target.get(Troubles.distance(millis)));
            trial.load("300 leases at each member", side -> ManyLeases.keep(side.members(), 300));
            trial.stage("the leader dies", Troubles::killLeader);
        };
    }

    private static void manyLeases(Trial trial, Target target) throws IOException {
        trial.load("3,000 leases at each member, 2 ms", side -> {
            target.get(Troubles.distance(2)).on(side);
            ManyLeases.keep(target.of(side), 3_000);
        });
        trial.stage("they expire together", side -> {});
    }

    private static void bursts(Trial trial, Target target) {
        Bursts.run(trial, target::port, 5_000);
    }

    private static void clockJump(Trial trial, Target target) throws IOException {
        trial.stage("8 days ahead", target.get(Troubles.clockJump(8)));
        trial.stage("8 days behind", target.get(Troubles.clockJump(-8)));
    }
}
