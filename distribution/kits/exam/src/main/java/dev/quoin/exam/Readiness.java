package dev.quoin.exam;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import org.ops4j.pax.exam.TestContainerException;

/** Waits for a member's {@code /readyz}. */
final class Readiness {
    private static final int POLL_MILLIS = 50;
    private static final int REQUEST_MILLIS_MAX = 10_000;

    private Readiness() {}

    /** @throws TestContainerException with the member's reason if it does not serve in time */
    static void await(URI metricsUrl, Duration timeout) throws InterruptedException {
        long start = System.nanoTime();
        for (Optional<String> reason = whyNotReady(metricsUrl); reason.isPresent(); reason = whyNotReady(metricsUrl)) {
            if (Duration.ofNanos(System.nanoTime() - start).compareTo(timeout) > 0) {
                throw new TestContainerException("the member does not serve after " + timeout.toSeconds()
                        + " s; check that the features include a storage engine, and the log above. "
                        + reason.orElseThrow());
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    /** Asks {@code /readyz}, and returns the answer or the error unless the member is ready. */
    private static Optional<String> whyNotReady(URI metricsUrl) {
        try {
            HttpURLConnection connection =
                    (HttpURLConnection) metricsUrl.resolve("/readyz").toURL().openConnection(Proxy.NO_PROXY);
            connection.setConnectTimeout(REQUEST_MILLIS_MAX);
            connection.setReadTimeout(REQUEST_MILLIS_MAX);
            connection.setRequestProperty("Connection", "close");
            try {
                if (connection.getResponseCode() == HttpURLConnection.HTTP_OK) {
                    return Optional.empty();
                }
                InputStream body = connection.getErrorStream();
                return Optional.of("/readyz: " + connection.getResponseCode() + " "
                        + (body == null ? "" : new String(body.readAllBytes(), StandardCharsets.UTF_8)));
            } finally {
                connection.disconnect();
            }
        } catch (IOException e) {
            return Optional.of("/readyz: " + e);
        }
    }
}
