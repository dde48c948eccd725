package dev.quoin.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.api.endpoint.HttpHandler;
import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.api.endpoint.WebSocket;
import dev.quoin.api.memory.Charge;
import dev.quoin.common.errors.SafeCaller;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Fills the history from the handler of {@code /metrics}, which it calls in the process. It has a thread while it runs.
 *
 * <p>Its samples count as scrapes. The charts' p99 is interpolated within a bucket, as Prometheus does.
 */
final class Sampler {

    private static final HttpRequest REQUEST =
            new HttpRequest("GET", "/metrics", Map.of(), Map.of(), new byte[0], "metrics", "", "");

    private final History history;
    private final Supplier<@Nullable HttpHandler> metrics;
    private @Nullable ScheduledExecutorService timer;

    Sampler(History history, Supplier<@Nullable HttpHandler> metrics) {
        this.history = history;
        this.metrics = metrics;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // sample() catches its failures, and the task ends with the timer
    synchronized void start() {
        if (timer == null) {
            timer = Executors.newSingleThreadScheduledExecutor(task -> {
                Thread thread = new Thread(task, "console-sampler");
                thread.setDaemon(true);
                return thread;
            });
            timer.scheduleWithFixedDelay(
                    this::sample, History.INTERVAL_SECONDS, History.INTERVAL_SECONDS, TimeUnit.SECONDS);
        }
    }

    synchronized void stop() {
        if (timer != null) {
            timer.shutdown();
            timer = null;
            history.clear();
        }
    }

    void sample() {
        HttpHandler handler = metrics.get();
        boolean asked = handler != null
                && SafeCaller.run(
                        () -> handler.handle(REQUEST, new Recorder()),
                        e -> System.getLogger(Sampler.class.getName())
                                .log(System.Logger.Level.DEBUG, "could not read the metrics", e));
        if (!asked) {
            history.add(System.currentTimeMillis(), "");
        }
    }

    private final class Recorder implements HttpResponder {
        @Override
        public void respond(int status, Map<String, String> headers, byte[] body) {
            history.add(System.currentTimeMillis(), status == 200 ? new String(body, UTF_8) : "");
        }

        @Override
        public HttpBody stream(int status, Map<String, String> headers) {
            throw new UnsupportedOperationException("the console reads the metrics in one piece");
        }

        @Override
        public void onDisconnect(Runnable task) {}

        @Override
        public void abort() {}

        @Override
        public String requestTarget() {
            return "";
        }

        @Override
        public Charge memory() {
            return Charge.uncounted();
        }

        @Override
        public void later(Runnable task) {
            task.run();
        }

        @Override
        public boolean secure() {
            return false;
        }

        @Override
        public WebSocket upgrade(Map<String, String> headers, WebSocket.Listener listener) {
            throw new UnsupportedOperationException("this responder cannot upgrade to WebSocket");
        }
    }
}
