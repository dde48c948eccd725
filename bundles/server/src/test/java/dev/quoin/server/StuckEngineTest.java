package dev.quoin.server;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.env.SystemClock;
import dev.quoin.env.fixture.CrashableDisk;
import dev.quoin.server.fixture.KeptBackend;
import dev.quoin.server.fixture.MapStore;
import dev.quoin.server.fixture.WiredPeers;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The read of {@code /health} and {@code /readyz}, while the storage engine does not return from a write. */
final class StuckEngineTest {

    @Test
    void aMemberIsUnhealthyWhileAWriteTakesLongerThanARequestMay() throws Exception {
        KeptBackend backend = new KeptBackend();
        try (WiredMember wired = WiredMember.start(
                new CrashableDisk(),
                new WiredPeers(new SystemClock()),
                backend,
                WiredMember.settings("a", "a=http://a:1"))) {
            wired.ready.get(60, SECONDS);
            MapStore store = (MapStore) backend.open(Path.of("/a"));
            store.pretendWriting(wired.member.requestTimeoutMillis() + 1);
            assertThat(problem(wired)).contains("has not returned from a write");
            store.pretendWriting(wired.member.requestTimeoutMillis());
            assertThat(problem(wired)).isEmpty();
        }
    }

    private static String problem(WiredMember wired) throws Exception {
        CompletableFuture<String> problem = new CompletableFuture<>();
        new MemberHealth(wired.member).read(failure -> problem.complete(failure == null ? "" : failure.text()));
        return problem.get(60, SECONDS);
    }
}
