package dev.quoin.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.backend.StateStore;
import dev.quoin.env.SystemClock;
import dev.quoin.env.fixture.CrashableDisk;
import dev.quoin.itests.support.Await;
import dev.quoin.server.fixture.WiredPeers;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The retention {@code auto} frees a full store, however the member came to have it. */
@Timeout(120)
class RetentionQuotaTest {
    private static final long QUOTA_BYTES = 1_000_000;
    private static final String VALUE = "v".repeat(100_000);
    private static final String RETENTION = "auto$_$compaction$_$retention";

    @ParameterizedTest
    @CsvSource({"'', ''", "auto, auto", "0, auto"})
    void aFullStoreTakesWritesAgain(String atStart, String later) throws Exception {
        Map<String, Object> settings = WiredMember.settings("a", "a=http://a:1");
        settings.put("quota$_$backend$_$bytes", QUOTA_BYTES);
        settings.put("standalone", !atStart.isEmpty());
        settings.put(RETENTION, atStart);
        try (WiredMember member = WiredMember.start(new CrashableDisk(), new WiredPeers(new SystemClock()), settings)) {
            member.ready.get(60, TimeUnit.SECONDS);
            settings.put(RETENTION, later);
            member.member.adjust(Flags.options(settings));
            Await.until("the full store", () -> !takesWrite(member));

            Await.until("a write", () -> takesWrite(member));
            StateStore store = member.member.state().store();
            assertThat(store.totalSize() + VALUE.length())
                    .as("nobody has defragmented")
                    .isGreaterThan(QUOTA_BYTES);
        }
    }

    private static boolean takesWrite(WiredMember member) throws Exception {
        return member.put("pear", VALUE)
                .handle((revision, failure) -> failure == null)
                .get(60, TimeUnit.SECONDS);
    }
}
