package dev.quoin.compat.hardship;

import dev.quoin.itests.support.Client;
import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.Links;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Server;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Map;

/** What can be done to one member. Each trouble fails if it cannot take effect, and lasts until {@link TroubledCluster#endTroubles}. */
final class Troubles {

    private static final String SYNCS = "fsync,fdatasync";

    /** Without write, which also serves sockets. The question mark allows a call that the architecture lacks. */
    private static final String CHANGES =
            SYNCS + ",pwrite64,fallocate,ftruncate,?rename,?renameat,renameat2,?mkdir,mkdirat,?unlink,unlinkat";

    private static final int GROWTH_PUTS = 4;

    private final TroubledCluster cluster;

    Troubles(TroubledCluster cluster) {
        this.cluster = cluster;
    }

    /** Each sync takes a second. */
    void slowSyncs(Server member) throws IOException {
        inject(member, SYNCS, "delay_exit=1000000");
    }

    /** As when the kernel makes a file system read-only under a running member. */
    void failingWrites(Server member) throws IOException {
        inject(member, CHANGES, "error=EROFS");
    }

    private void inject(Server member, String calls, String effect) throws IOException {
        Program tracer = Program.start(
                new ProcessBuilder(
                        "strace",
                        "--follow-forks",
                        "--output=/dev/null",
                        "--trace=" + calls,
                        "--inject=" + calls + ":" + effect,
                        "--attach=" + member.pid()),
                Path.of(member.data() + ".strace"));
        cluster.endWith(tracer::stop);
        tracer.awaitLine(" attached");
    }

    /** The member's disk, which is repaired when the troubles end. */
    Volume disk(Server member) {
        Volume volume = cluster.volume(member);
        cluster.endWith(volume::repair);
        return volume;
    }

    /** Writes more than the free pages of a store's files hold, so that a member notices its full disk. */
    static void growStore(Server through) {
        try (Client client = new Client(through)) {
            for (int i = 0; i < GROWTH_PUTS; i++) {
                client.put("growth/" + i, "x".repeat(1 << 20));
            }
        } catch (StatusRuntimeException expected) {
            // The leader's disk is full. The test checks what is still served.
        }
    }

    void pause(Server member) throws IOException {
        member.pause();
        cluster.endWith(member::resume);
    }

    /** Holds the bytes that a member sends to its peers, or those that it receives. */
    void oneWayPartition(Server member, boolean outbound) {
        Links links = cluster.links();
        for (Server peer : cluster.peersOf(member)) {
            links.set((outbound ? member : peer).name(), (outbound ? peer : member).name(), Links.Fate.HELD);
        }
        cluster.endWith(links::heal);
    }

    /** Sets the round-trip time between a member and its peers. */
    void distance(Server member, int millis) {
        Links links = cluster.links();
        cluster.peersOf(member).forEach(peer -> links.roundTrip(member.name(), peer.name(), Duration.ofMillis(millis)));
        cluster.endWith(links::heal);
    }

    void restartWithFakedClock(Server member) throws IOException {
        setClock(member, "+0");
        member.variables(Map.of(
                "LD_PRELOAD",
                        Program.output("faketime", "-m", "-f", "+0", "printenv", "LD_PRELOAD")
                                .strip(),
                "FAKETIME_TIMESTAMP_FILE", clockFile(member).toString(),
                "FAKETIME_CACHE_DURATION", "1",
                "FAKETIME_DONT_FAKE_MONOTONIC", "1",
                "FAKETIME_FORCE_MONOTONIC_FIX", "0"));
        cluster.restart(member);
    }

    /** Go reads the clock without libc, so etcd's does not jump. */
    void clockJump(Server member, int days) throws IOException {
        if (member.kind() == Server.Kind.QUOIN) {
            setClock(member, "%+dd".formatted(days));
            cluster.endWith(() -> setClock(member, "+0"));
            member.await(
                    "the clock to jump",
                    () -> date(member).equals(LocalDate.now(ZoneOffset.UTC).plusDays(days)));
        }
    }

    /** Sets the offset of a member's wall clock, in libfaketime's syntax. */
    private static void setClock(Server member, String offset) throws IOException {
        Path next = Files.writeString(Path.of(clockFile(member) + ".next"), offset + "\n");
        Files.move(next, clockFile(member), StandardCopyOption.ATOMIC_MOVE);
    }

    private static Path clockFile(Server member) {
        return Path.of(member.data() + ".clock");
    }

    private static LocalDate date(Server member) throws IOException {
        String date = Http.send("GET", member.endpoint() + "/version", "")
                .headers()
                .firstValue("date")
                .orElseThrow();
        return LocalDate.parse(date, DateTimeFormatter.RFC_1123_DATE_TIME);
    }
}
