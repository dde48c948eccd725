package dev.quoin.itests.osgi;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/** Calls the greeters of a host in turn, from their first answers until it is closed. */
final class HostTraffic implements AutoCloseable {
    private static final long PAUSE_NANOS = 100_000_000;
    private static final String SOAP = """
            <Envelope xmlns="http://schemas.xmlsoap.org/soap/envelope/"><Body>
            <greet xmlns="http://application.osgi.itests.quoin.dev/"><arg0>host</arg0></greet>
            </Body></Envelope>""";

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final List<String> urls;
    private final Set<String> failures = ConcurrentHashMap.newKeySet();
    private final AtomicInteger rounds = new AtomicInteger();
    private volatile boolean closed;

    HostTraffic(List<String> urls) {
        this.urls = urls;
        Await.that("the host's first answers")
                .atMost(Client.PATIENCE)
                .pollInterval(1, TimeUnit.SECONDS)
                .ignoreExceptions()
                .untilAsserted(this::callAll);
        new Thread(this::run, "test-host-traffic").start();
    }

    private void run() {
        while (!closed) {
            try {
                callAll();
            } catch (IOException | InterruptedException | AssertionError e) {
                failures.add(e.toString());
            }
            rounds.incrementAndGet();
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    private void callAll() throws IOException, InterruptedException {
        for (String url : urls) {
            HttpRequest request = HttpRequest.newBuilder(URI.create(url))
                    .timeout(Client.PATIENCE)
                    .header("Content-Type", "text/xml")
                    .POST(HttpRequest.BodyPublishers.ofString(SOAP))
                    .build();
            assertThat(http.send(request, HttpResponse.BodyHandlers.ofString()).body())
                    .as(url)
                    .contains("hello ");
        }
    }

    /** Waits for a few more calls, and asserts that none has failed so far. */
    void assertUndisturbed() {
        int target = rounds.get() + 3;
        Await.until("more calls of the host", () -> rounds.get() >= target);
        assertThat(failures).isEmpty();
    }

    @Override
    public void close() {
        closed = true;
    }
}
