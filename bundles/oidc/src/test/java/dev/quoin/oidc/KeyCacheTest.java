package dev.quoin.oidc;

import static java.util.concurrent.TimeUnit.DAYS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.KeySourceException;
import com.nimbusds.jose.jwk.JWKMatcher;
import com.nimbusds.jose.jwk.JWKSelector;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.OctetSequenceKey;
import dev.quoin.env.fixture.ManualClock;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.Test;

class KeyCacheTest {
    private final ManualClock clock = new ManualClock();
    private final List<Runnable> hanging = new ArrayList<>();
    private final LongAdder failures = new LongAdder();
    private final KeyCache cache = new KeyCache("issuer", this::fetch, this::execute, clock, failures::add);

    /** The id of the issuer's one key; empty during an outage. */
    private String published = "first";

    private boolean hangs;
    private int fetches;

    @Test
    void unknownKeysCauseOneFetchInAPause() throws Exception {
        for (int i = 0; i < 100; i++) {
            assertThat(has("unknown-" + i)).isFalse();
        }
        assertThat(fetches).isEqualTo(1);

        published = "second";
        clock.advance(KeyCache.PAUSE_NANOS);
        assertThat(has("first")).isTrue();
        assertThat(fetches).isEqualTo(1);
        assertThat(has("second")).isTrue();
    }

    @Test
    void aWithdrawnKeyEndsWithTheNextRefresh() throws Exception {
        cache.refresh();
        published = "second";
        clock.advance(KeyCache.REFRESH_NANOS - 1);
        cache.refresh();
        assertThat(has("first")).isTrue();

        clock.advance(1);
        cache.refresh();
        assertThat(has("first")).isFalse();
    }

    @Test
    void knownKeysServeThroughAnOutageWhoseEndIsNoticedSoon() throws Exception {
        cache.refresh();
        published = "";
        clock.advance(DAYS.toNanos(30));
        cache.refresh();
        assertThat(has("first")).isTrue();
        assertThatThrownBy(() -> has("second")).isInstanceOf(KeySourceException.class);
        assertThat(fetches).isEqualTo(2);

        published = "second";
        clock.advance(KeyCache.PAUSE_NANOS);
        cache.refresh();
        assertThat(has("first")).isFalse();
    }

    @Test
    void aFetchThatHangsHoldsNoCallerAndIsNotRepeated() throws Exception {
        cache.refresh();
        hangs = true;
        for (int i = 0; i < 2; i++) {
            clock.advance(KeyCache.REFRESH_NANOS);
            cache.refresh();
        }
        assertThat(has("first")).isTrue();
        assertThatThrownBy(() -> has("second")).isInstanceOf(KeySourceException.class);
        assertThat(hanging).hasSize(1);
    }

    @Test
    void failuresAreCountedAndRetriedWithGrowingDelaysWhateverClientsSend() {
        published = "";
        List<Integer> attempts = new ArrayList<>();
        for (int second = 0; second < 200; second++) {
            cache.refresh();
            assertThatThrownBy(() -> has("first")).isInstanceOf(KeySourceException.class);
            if (fetches > attempts.size()) {
                attempts.add(second);
            }
            clock.advance(SECONDS.toNanos(1));
        }
        assertThat(attempts).containsExactly(0, 5, 15, 35, 75, 135, 195);
        assertThat(failures.sum()).isEqualTo(7);
        assertThat(cache.problem().orElseThrow()).contains("connection refused");

        published = "first";
        clock.advance(KeyCache.RETRY_NANOS_MAX);
        cache.refresh();
        assertThat(cache.problem()).isEmpty();
    }

    private boolean has(String id) throws KeySourceException {
        return !cache.get(new JWKSelector(new JWKMatcher.Builder().keyID(id).build()), null)
                .isEmpty();
    }

    private void execute(Runnable fetch) {
        if (hangs) {
            hanging.add(fetch);
        } else {
            fetch.run();
        }
    }

    private JWKSet fetch() throws IOException {
        fetches++;
        if (published.isEmpty()) {
            throw new IOException("connection refused");
        }
        return new JWKSet(
                new OctetSequenceKey.Builder(new byte[32]).keyID(published).build());
    }
}
