package dev.quoin.compat.hardship;

import dev.quoin.itests.support.Client;
import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.Links;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Server;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;

/** What can be done to one member. Each trouble fails if it cannot take effect, and lasts until {@link Side#endTroubles}. */
final class Troubles {

    private static final String SYNCS = "fsync,fdatasync";

    /** Without write, which also serves sockets. The question mark allows a call that the architecture lacks. */
    private static final String CHANGES =
            SYNCS + ",pwrite64,fallocate,ftruncate,?rename,?renameat,renameat2,?mkdir,mkdirat,?unlink,unlinkat";

    private static final int GROWTH_PUTS = 4;

    private Troubles() {}

    @FunctionalInterface
    interface Trouble {
        void begin(Side side, Server member) throws IOException;
    }

    static void slowSyncs(Side side, Server member) throws IOException {
        inject(side, member, SYNCS, "delay_exit=1000000");
    }

    /** Kills the present leader, which becomes the first member of the table's line; without one, the last leader. */
    static void killLeader(Side side) {
        side.assignRolesIfLed();
        side.members().get(0).kill();
    }

    /** As when the kernel makes a file system read-only under a running member. */
    static void failingWrites(Side side, Server member) throws IOException {
        inject(side, member, CHANGES, "error=EROFS");
    }

    private static void inject(Side side, Server member, String calls, String effect) throws IOException {
        Program tracer = Program.start(
                new ProcessBuilder(
                        "strace",
                        "--follow-forks",
                        "--output=/dev/null",
                        "--trace=" + calls,
                        "--inject=" + calls + ":" + effect,
                        "--attach=" + member.pid()),
                Path.of(member.data() + ".strace"));
        side.endWith(tracer::stop);
        tracer.awaitLine(" attached");
    }

    static Trouble freeSpace(int mebibytes) {
        return (side, member) -> repairedLater(side, member).leaveFree(mebibytes);
    }

    static void fullDisk(Side side, Server member) throws IOException {
        repairedLater(side, member).fill();
    }

    /** Writes more than the free pages of etcd's file hold, so that a full disk stops etcd at a known point. */
    static void growStore(Side side) {
        try (Client client = new Client(side.members().get(1))) {
            for (int i = 0; i < GROWTH_PUTS; i++) {
                client.put("growth/" + i, "x".repeat(1 << 20));
            }
        } catch (StatusRuntimeException expected) {
            // The leader's disk is full. The stage shows what is still served.
        }
    }

    static void readOnlyMount(Side side, Server member) throws IOException {
        member.kill();
        repairedLater(side, member).makeReadOnly();
    }

    static void unreadableStore(Side side, Server member) throws IOException {
        repairedLater(side, member).makeStoreUnreadable();
    }

    private static Volume repairedLater(Side side, Server member) {
        Volume volume = side.volume(member);
        side.endWith(volume::repair);
        return volume;
    }

    static void pause(Side side, Server member) throws IOException {
        member.pause();
        side.endWith(member::resume);
    }

    /** Holds the bytes that a member sends to its peers, or those that it receives. */
    static Trouble oneWayPartition(boolean outbound) {
        return (side, member) -> {
            Links links = side.cluster().links();
            for (Server peer : side.members()) {
                if (!peer.equals(member)) {
                    links.set((outbound ? member : peer).name(), (outbound ? peer : member).name(), Links.Fate.HELD);
                }
            }
            side.endWith(links::heal);
        };
    }

    /** Sets the round-trip time between a member and its peers. */
    static Trouble distance(int millis) {
        return (side, member) -> {
            Links links = side.cluster().links();
            side.peersOf(member)
                    .forEach(peer -> links.roundTrip(member.name(), peer.name(), Duration.ofMillis(millis)));
            side.endWith(links::heal);
        };
    }

    /** Go reads the clock without libc, so etcd's does not jump: Quoin is held to what an undisturbed etcd serves. */
    static Trouble clockJump(int days) {
        return (side, member) -> {
            if (member.kind() == Server.Kind.QUOIN) {
                Side.setClock(member, "%+dd".formatted(days));
                side.endWith(() -> Side.setClock(member, "+0"));
                member.await(
                        "the clock to jump",
                        () -> date(member).equals(LocalDate.now(ZoneOffset.UTC).plusDays(days)));
            }
        };
    }

    private static LocalDate date(Server member) throws IOException {
        String date = Http.send("GET", member.endpoint() + "/version", "")
                .headers()
                .firstValue("date")
                .orElseThrow();
        return LocalDate.parse(date, DateTimeFormatter.RFC_1123_DATE_TIME);
    }
}
