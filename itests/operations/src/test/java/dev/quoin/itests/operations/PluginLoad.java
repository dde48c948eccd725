package dev.quoin.itests.operations;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** A paced client for each member, whose requests pass through all plugins of {@link BadBundle}. */
final class PluginLoad implements AutoCloseable {
    private static final long PAUSE_MILLIS = 300;

    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(3);
    private final Map<Server, Queue<String>> failures = new ConcurrentHashMap<>();
    private final Map<Server, Long> successes = new ConcurrentHashMap<>();
    private final AtomicLong tokens = new AtomicLong();

    PluginLoad(List<Server> members) {
        for (Server member : members) {
            failures.put(member, new ConcurrentLinkedQueue<>());
            successes.put(member, 0L);
            var unused = threads.scheduleWithFixedDelay(() -> round(member), 0, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void round(Server member) {
        try {
            assertThat(put(member, "forbidden/a")).contains(GuardBundle.REFUSAL);
            assertThat(put(member, "allowed")).contains("revision");
            assertThat(Http.get(member.endpoint() + "/hello")).isEqualTo("hello");
            successes.merge(member, 1L, Long::sum);
        } catch (IOException | RuntimeException | AssertionError e) {
            failures.get(member).add(e.toString());
        }
    }

    /** Each token is new, so that the member asks the authenticator. */
    private String put(Server member, String key) throws IOException {
        String body = "{\"key\":\"" + Base64.getEncoder().encodeToString(key.getBytes(UTF_8)) + "\"}";
        return Http.send(
                        "POST",
                        member.endpoint() + "/v3/kv/put",
                        body,
                        "Authorization",
                        "key-" + tokens.incrementAndGet())
                .body();
    }

    /** Waits until every member serves, and returns the failures since the last call, by member. */
    Map<Server, List<String>> takeFailures() {
        Map<Server, List<String>> taken = new HashMap<>();
        Map.copyOf(successes).forEach((member, before) -> {
            Await.until(
                    Await.LIMIT,
                    () -> member + " to serve: " + Set.copyOf(failures.get(member)),
                    () -> successes.get(member) > before);
            List<String> own = List.copyOf(failures.put(member, new ConcurrentLinkedQueue<>()));
            if (!own.isEmpty()) {
                taken.put(member, own);
            }
        });
        return taken;
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
