package dev.quoin.oidc;

import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKMatcher;
import com.nimbusds.jose.jwk.JWKSelector;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import dev.quoin.env.fixture.ManualClock;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Seeded;
import dev.quoin.itests.support.http.FaultRelay;
import dev.quoin.itests.support.http.FaultRelay.Fault;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.LongAdder;

/** An issuer behind a relay that stalls, cuts and refuses any request, and recovers. */
class IssuerFaultsTest {

    /** On a busy machine this also fails requests that the relay has not stalled, which the test allows. */
    private static final Duration IDLE_TIMEOUT = Duration.ofMillis(250);

    private final ManualClock clock = new ManualClock();
    private final LongAdder counted = new LongAdder();
    private int fetches;
    private int successes;

    @Seeded(count = 2)
    void keysStayUntilAFetchSucceedsAndEachFailureIsCounted(long seed) throws Exception {
        Random random = new Random(seed);
        try (MockIssuer issuer = new MockIssuer();
                FaultRelay relay = new FaultRelay(issuer.url)) {
            issuer.pages.computeIfPresent(MockIssuer.DISCOVERY, (path, page) -> page.replace(issuer.url, relay.url()));
            KeyCache cache = cache(relay.url());
            String known = "first";
            publish(issuer, known);
            recover(cache, relay);

            relay.faults = head -> random.nextInt(3) == 0 ? Fault.any(random) : Fault.NONE;
            for (int round = 0; round < 10; round++) {
                publish(issuer, "key" + round);
                boolean fetched = refresh(cache);
                known = fetched ? "key" + round : known;
                assertThat(cache.problem().isEmpty()).isEqualTo(fetched);
                assertThat(keyIds(cache)).containsExactly(known);
            }

            Fault lasting = List.of(Fault.CUT_REQUEST, Fault.THROTTLE, Fault.CUT_RESPONSE)
                    .get(random.nextInt(3));
            relay.faults = head -> lasting;
            publish(issuer, "last");
            assertThat(refresh(cache)).isFalse();
            int before = fetches;
            for (int second = 0; second < 600; second++) {
                clock.pass(Duration.ofSeconds(1));
                cache.refresh();
                assertThat(keyIds(cache)).containsExactly(known);
            }
            assertThat(fetches - before).as("fetches in ten minutes").isBetween(9, 13);

            recover(cache, relay);
            assertThat(keyIds(cache)).containsExactly("last");
            assertThat(counted.sum()).isEqualTo(fetches - successes);
        }
    }

    private KeyCache cache(String url) {
        KeyFetcher fetcher = new KeyFetcher(
                IssuerOptions.parse("url=" + url + ",audience=etcd").get(0), IDLE_TIMEOUT);
        Callable<JWKSet> counting = () -> {
            fetches++;
            JWKSet keys = fetcher.call();
            successes++;
            return keys;
        };
        return new KeyCache(url, counting, Runnable::run, clock, counted::add);
    }

    /** Lets one fetch become due, and returns whether it has succeeded. */
    private boolean refresh(KeyCache cache) {
        int before = successes;
        clock.advance(KeyCache.REFRESH_NANOS);
        cache.refresh();
        return successes > before;
    }

    private void recover(KeyCache cache, FaultRelay relay) {
        relay.faults = head -> Fault.NONE;
        Await.until("a fetch succeeds", () -> refresh(cache));
    }

    private static void publish(MockIssuer issuer, String id) throws Exception {
        issuer.publish(new ECKeyGenerator(Curve.P_256).keyID(id).generate());
    }

    private static List<String> keyIds(KeyCache cache) throws Exception {
        return cache.get(new JWKSelector(new JWKMatcher.Builder().build()), null).stream()
                .map(JWK::getKeyID)
                .toList();
    }
}
