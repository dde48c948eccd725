package dev.quoin.server;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quoin.env.SystemClock;
import dev.quoin.env.fixture.CrashableDisk;
import dev.quoin.rpc.etcdserverpb.Request;
import dev.quoin.server.fixture.WiredPeers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The update of a v2 directory at 3.5, on the memory engine, which has nothing but checkpoints and the log after a restart. */
class EarlierReleaseTest {
    private static final Path SNAP = Path.of("/a/member/snap");
    private static final long EXPIRATION = 4_000_000_000_000_000_000L;

    private final CrashableDisk disk = new CrashableDisk();

    @Test
    void aRefusedUpdateStaysRefused() throws Exception {
        logAnUpdate();
        try (WiredMember member = start()) {
            assertThat(member.member.state().tree().hasExpiring()).isFalse();
        }
    }

    @Test
    void theUpdateOfAnEarlierReleaseIsKeptAndLeavesTheLog() throws Exception {
        logAnUpdate();
        // The earlier release leaves the same log, without this file.
        disk.delete(SNAP.resolve("state"));
        try (WiredMember member = start()) {
            assertThat(member.member.state().tree().hasExpiring()).isTrue();
            await().atMost(Duration.ofSeconds(60))
                    .until(() -> disk.list(SNAP).stream().anyMatch(name -> name.endsWith(".checkpoint")));
            update(member, "/1/later");
        }
        try (WiredMember member = start()) {
            assertThat(expires(member, "/1/shelf")).isTrue();
            assertThat(expires(member, "/1/later")).isFalse();
        }
    }

    private static boolean expires(WiredMember member, String path) throws Exception {
        return member.member.state().tree().get(path, false, false).node().expirationNanos() != 0;
    }

    private void logAnUpdate() throws Exception {
        try (WiredMember member = start()) {
            update(member, "/1/shelf");
            assertThat(expires(member, "/1/shelf")).isFalse();
        }
    }

    private static void update(WiredMember member, String path) throws Exception {
        put(member, Request.newBuilder().setPath(path).setDir(true));
        put(member, Request.newBuilder().setPath(path).setPrevExist(true).setExpiration(EXPIRATION));
    }

    private static void put(WiredMember member, Request.Builder request) throws Exception {
        CompletableFuture<Object> applied = new CompletableFuture<>();
        member.member.services().pipeline().proposals().propose(request.setMethod("PUT"), applied::complete);
        applied.get(60, SECONDS);
    }

    private WiredMember start() throws Exception {
        Map<String, Object> settings = WiredMember.settings("a", "a=http://a:1");
        settings.put("compatibility$_$level", "3.5");
        WiredMember member = WiredMember.start(disk, new WiredPeers(new SystemClock()), settings);
        member.ready.get(60, SECONDS);
        return member;
    }
}
