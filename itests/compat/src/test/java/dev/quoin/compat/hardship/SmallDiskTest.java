package dev.quoin.compat.hardship;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Client;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Distribution;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Server.Kind;
import dev.quoin.rpc.etcdserverpb.AlarmRequest;
import dev.quoin.rpc.etcdserverpb.CompactionRequest;
import dev.quoin.rpc.etcdserverpb.DefragmentRequest;
import dev.quoin.rpc.etcdserverpb.DeleteRangeRequest;
import dev.quoin.rpc.etcdserverpb.SnapshotRequest;
import dev.quoin.rpc.etcdserverpb.SnapshotResponse;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member on a real file system that has the manual's size, or is full, with each engine that has files. */
@Tag("long")
@Isolated
class SmallDiskTest {

    private static final long MIB = 1 << 20;
    private static final long QUOTA_BYTES = 80 * MIB;
    private static final long MANUAL_BYTES = 6 * QUOTA_BYTES + 512 * MIB;
    private static final int KEYS = 45;
    private static final int PUTS_PER_ROUND = 10;
    private static final int VALUE_BYTES = 900_000;
    private static final int ROUND_BYTES = PUTS_PER_ROUND * VALUE_BYTES;
    private static final String RESERVE = "member/snap/backend/reserve";

    private final ByteString value = Bursts.value(VALUE_BYTES);
    private int puts;

    @TempDir
    private Path directory;

    /** The only voter leads, so each put shows that it serves. No put is repeated. */
    @ParameterizedTest
    @ValueSource(strings = {"xodus", "mvstore", "rocksdb"})
    void theLeaderServesWhileASnapshotAndADownloadAreTenTimesSlowerThanTheWrites(String engine) throws Exception {
        try (Cluster cluster = Cluster.linked(
                        directory,
                        List.of(Kind.QUOIN),
                        member -> member.variable("QUOIN_HEAP", "256m").flags("--quota-backend-bytes=" + QUOTA_BYTES));
                Volume volume = Volume.mount(cluster.member(0).data(), String.valueOf(MANUAL_BYTES))) {
            Server leader = putOn(volume, engine, cluster.member(0));
            cluster.start();
            try (Client client = new Client(leader);
                    Client downloading = new Client(leader)) {
                // The leader gives up the beginning of its log, so the learner needs a snapshot.
                while (puts < 3 * KEYS) {
                    round(client);
                }
                Server learner = cluster.announceLearner(Kind.QUOIN, leader);
                cluster.links().bandwidth(leader.name(), learner.name(), 8 * MIB);
                cluster.startAnnounced(learner);
                leader.awaitLine("sending database snapshot");

                Download download = new Download(downloading);
                boolean warned = false;
                for (long written = 0; written < MANUAL_BYTES + QUOTA_BYTES; written += ROUND_BYTES) {
                    long begun = System.nanoTime();
                    round(client);
                    long bitsPerSecond = TimeUnit.SECONDS.toNanos(8L * ROUND_BYTES) / (System.nanoTime() - begun);
                    cluster.links().bandwidth(leader.name(), learner.name(), bitsPerSecond / 10);
                    download.read(ROUND_BYTES / 10);
                    warned |= leader.page("/readyz?verbose").contains("does not catch up");
                }
                download.read(Long.MAX_VALUE);

                assertThat(leader.wholeLog()).doesNotContain("NOSPACE", "the disk is nearly full");
                // RocksDB keeps only the records of an open snapshot, and so has no reason to end one.
                if (!engine.equals("rocksdb")) {
                    assertThat(download.failure).contains("old data on the disk");
                    assertThat(warned).isTrue();
                    assertThat(leader.wholeLog()).containsPattern("a member cannot catch up.*old data on the disk");
                }
                Download quiet = new Download(downloading);
                quiet.read(Long.MAX_VALUE);
                assertThat(quiet.failure).isEmpty();

                // Neither a learner nor a compacted revision gives a hash.
                cluster.links().heal();
                put(client, "last");
                cluster.promote(learner, leader);
                assertThat(cluster.hash()).isNotEmpty();

                // The learner has applied the log faster than it could compact, which must not cost the cluster its
                // writes.
                round(client);
                assertThat(leader.wholeLog()).doesNotContain("NOSPACE");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"xodus", "mvstore", "rocksdb"})
    void aMemberThatHasFilledItsDiskStartsAndIsBroughtBack(String engine) throws Exception {
        try (Volume volume = Volume.mount(directory.resolve("data"), "512m");
                Server member = putOn(volume, engine, Server.of(Kind.QUOIN, directory.resolve("data")))) {
            // Without the alarm it writes until it exits, as a follower does whose cluster has room.
            member.variable("QUOIN_HEAP", "256m")
                    .launch("--disk-space-alarm=false")
                    .awaitHealthy();
            try (Client client = new Client(member)) {
                put(client, "kept/" + puts);
                Await.until("the reserve is complete", () -> {
                    put(client, (puts % 3 == 0 ? "kept/" : "old/") + puts);
                    return volume.bytes(RESERVE) == 32 * MIB;
                });
                while (true) {
                    put(client, (puts % 3 == 0 ? "kept/" : "old/") + puts);
                }
            } catch (StatusRuntimeException full) {
                assertThat(member.awaitExit()).isNotZero();
            }
            bringBack(member, volume);
        }
    }

    /** With one engine, because a start after a clean stop asks less of the engine than one after a crash. */
    @Test
    void aMemberStartsOnADiskThatAnotherFileHasFilledAndIsBroughtBack() throws Exception {
        try (Volume volume = Volume.mount(directory.resolve("data"));
                Server member = putOn(volume, "xodus", Server.of(Kind.QUOIN, directory.resolve("data")))) {
            member.variable("QUOIN_HEAP", "256m").start();
            try (Client client = new Client(member)) {
                while (puts < 200) {
                    put(client, (puts % 3 == 0 ? "kept/" : "old/") + puts);
                }
            }
            Await.until("the reserve is complete", () -> volume.bytes(RESERVE) == 32 * MIB);
            member.stop();
            bringBack(member, volume);
        }
    }

    /** Starts a member without one free byte, and takes etcd's usual steps. What is kept is more than the reserve holds. */
    private void bringBack(Server member, Volume volume) throws IOException {
        volume.fill();
        assertThat(volume.freeBytes()).isZero();
        member.launch().awaitLine("ready to serve client requests");
        try (Client client = new Client(member)) {
            long kept = Await.answer("a read", () -> count(client, "kept/"));
            assertThat(kept).isGreaterThanOrEqualTo(puts / 3);
            long revision = client.keyValues()
                    .deleteRange(DeleteRangeRequest.newBuilder()
                            .setKey(Calls.bytes("old/"))
                            .setRangeEnd(Calls.bytes("old0"))
                            .build())
                    .getHeader()
                    .getRevision();
            client.keyValues()
                    .compact(
                            CompactionRequest.newBuilder().setRevision(revision).build());
            client.maintenance()
                    .withDeadlineAfter(5, TimeUnit.MINUTES)
                    .defragment(DefragmentRequest.getDefaultInstance());
            client.maintenance()
                    .alarm(AlarmRequest.getDefaultInstance())
                    .getAlarmsList()
                    .forEach(alarm -> client.maintenance()
                            .alarm(AlarmRequest.newBuilder()
                                    .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
                                    .setMemberID(alarm.getMemberID())
                                    .setAlarm(alarm.getAlarm())
                                    .build()));
            Await.until("the old store is deleted", () -> volume.freeBytes() > 32 * MIB);
            put(client, "kept/last");
            assertThat(count(client, "kept/")).isEqualTo(kept + 1);
        }
    }

    private static long count(Client client, String prefix) {
        return client.keyValues()
                .range(Calls.list(prefix).toBuilder().setCountOnly(true).build())
                .getCount();
    }

    private static Server putOn(Volume volume, String engine, Server member) throws IOException {
        if (engine.equals("rocksdb")) {
            volume.install(Path.of(System.getProperty("quoin.rocksdb")));
        }
        return member.command(volume.command(Distribution.program("etcd"))).flags("--storage-backend=" + engine);
    }

    private long put(Client client, String key) {
        long revision = client.keyValues()
                .put(Calls.put(key, value).build())
                .getHeader()
                .getRevision();
        puts++;
        return revision;
    }

    /** Overwrites some keys, and compacts. */
    private void round(Client client) {
        long revision = 0;
        for (int i = 0; i < PUTS_PER_ROUND; i++) {
            revision = put(client, "key/" + puts % KEYS);
        }
        client.keyValues()
                .compact(CompactionRequest.newBuilder()
                        .setRevision(revision)
                        .setPhysical(true)
                        .build());
    }

    /** A client's download of a snapshot, which has begun. */
    private static final class Download {
        private final Iterator<SnapshotResponse> pieces;
        private String failure = "";

        Download(Client client) {
            pieces = client.maintenance()
                    .withDeadlineAfter(1, TimeUnit.HOURS)
                    .snapshot(SnapshotRequest.getDefaultInstance());
            read(1);
        }

        void read(long bytes) {
            try {
                for (long read = 0; read < bytes && failure.isEmpty() && pieces.hasNext(); ) {
                    read += pieces.next().getBlob().size();
                }
            } catch (StatusRuntimeException e) {
                failure = String.valueOf(e.getMessage());
            }
        }
    }
}
