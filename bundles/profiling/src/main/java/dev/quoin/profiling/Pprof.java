package dev.quoin.profiling;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The pages under {@code /debug/pprof/}, for callers that have been authorized. */
final class Pprof implements AutoCloseable {

    static final String PATH = "/debug/pprof/";

    private static final Logger LOG = LoggerFactory.getLogger(Pprof.class);
    private static final int PROFILES_AT_ONCE_MAX = 4;
    private static final int SECONDS_MAX = 600;
    private static final int CLOSE_SECONDS_MAX = 3;

    private static final String INDEX = """
            <!DOCTYPE html>
            <html lang="en"><head><title>/debug/pprof/</title></head><body>
            <h1>/debug/pprof/</h1>
            <p>Profiles of the JVM for <code>go tool pprof</code>. Add <code>debug=1</code> for text.</p>
            <ul>
            <li><a href="threads?debug=1">threads</a> (also <code>goroutine</code>): the stacks of all threads
            <li><a href="heap?debug=1">heap</a>: objects by class; <code>gc=1</code> runs a full collection first
            <li><a href="profile?debug=1&amp;seconds=10">profile</a>: CPU samples
            <li><a href="allocs?debug=1&amp;seconds=10">allocs</a>: allocation samples
            <li><a href="mutex?debug=1&amp;seconds=10">mutex</a>: waits for monitors
            <li><a href="block?debug=1&amp;seconds=10">block</a>: waits of parked threads
            <li><a href="trace?seconds=10">trace</a>: a Flight Recorder file
            </ul></body></html>
            """;

    @SuppressWarnings("ArrayRecordComponent") // handed through, never compared
    private record Page(int status, String type, byte[] body) {}

    private final Semaphore running = new Semaphore(PROFILES_AT_ONCE_MAX);

    /** Bounded by {@link #running}. */
    private final ExecutorService threads =
            new ThreadPoolExecutor(0, Integer.MAX_VALUE, 1, TimeUnit.SECONDS, new SynchronousQueue<>(), task -> {
                Thread thread = new Thread(task, "profiling");
                thread.setDaemon(true);
                return thread;
            });

    static void error(HttpResponder responder, int status, String message) {
        responder.respond(status, headers("text/plain; charset=utf-8"), (message + "\n").getBytes(UTF_8));
    }

    /** Answers later, from a thread of its own. */
    void serve(HttpRequest request, HttpResponder responder) {
        if (!running.tryAcquire()) {
            error(responder, 429, PROFILES_AT_ONCE_MAX + " profiles are being taken; try again when one has ended");
            return;
        }
        CountDownLatch gone = new CountDownLatch(1);
        responder.onDisconnect(gone::countDown);
        try {
            threads.execute(() -> {
                Page page = pageOrError(request, gone);
                running.release();
                responder.respond(page.status(), headers(page.type()), page.body());
            });
        } catch (RejectedExecutionException e) {
            running.release();
            error(responder, 503, "profiling has been stopped");
        }
    }

    private static Page pageOrError(HttpRequest request, CountDownLatch gone) {
        try {
            return page(request, gone);
        } catch (InterruptedException e) {
            return text(503, "profiling has been stopped\n");
        } catch (IOException | RuntimeException | LinkageError e) {
            // LinkageError: a runtime without the module jdk.jfr.
            LOG.warn("failed to take a profile", e);
            return text(500, "could not take the profile: " + e + "\n");
        }
    }

    private static Page page(HttpRequest request, CountDownLatch gone) throws IOException, InterruptedException {
        String name = request.path().substring(PATH.length());
        boolean asText = isSet(request, "debug");
        boolean collect = isSet(request, "gc");
        String seconds = request.parameter("seconds");
        if (seconds.isEmpty()) {
            seconds = name.equals("trace") ? "1" : "30";
        }
        if (!seconds.matches("[1-9][0-9]{0,2}") || Integer.parseInt(seconds) > SECONDS_MAX) {
            return text(400, "\"seconds\" must be a whole number from 1 to " + SECONDS_MAX + "\n");
        }
        Duration duration = Duration.ofSeconds(Integer.parseInt(seconds));
        return switch (name) {
            case "" -> new Page(200, "text/html; charset=utf-8", INDEX.getBytes(UTF_8));
            case "threads", "goroutine", "threadcreate" ->
                asText
                        ? text(200, Snapshots.threadDump())
                        : binary(Snapshots.threads().pprof());
            case "heap" ->
                asText
                        ? text(200, Snapshots.classHistogram(collect))
                        : binary(Snapshots.heap(collect).pprof());
            case "profile" -> of(new Recordings(duration, gone).cpu(), asText);
            case "allocs" -> of(new Recordings(duration, gone).allocations(), asText);
            case "mutex" -> of(new Recordings(duration, gone).monitorWaits(), asText);
            case "block" -> of(new Recordings(duration, gone).parks(), asText);
            case "trace" -> binary(new Recordings(duration, gone).trace());
            default -> text(404, "Unknown profile\n");
        };
    }

    private static boolean isSet(HttpRequest request, String parameter) {
        return !request.parameter(parameter).matches("0?");
    }

    private static Page of(Profile profile, boolean asText) throws IOException {
        return asText ? text(200, profile.folded()) : binary(profile.pprof());
    }

    private static Page text(int status, String text) {
        return new Page(status, "text/plain; charset=utf-8", text.getBytes(UTF_8));
    }

    private static Page binary(byte[] bytes) {
        return new Page(200, "application/octet-stream", bytes);
    }

    private static Map<String, String> headers(String type) {
        return Map.of("Content-Type", type, "X-Content-Type-Options", "nosniff");
    }

    /** Ends the recordings in progress. */
    @Override
    public void close() {
        threads.shutdownNow();
        try {
            if (!threads.awaitTermination(CLOSE_SECONDS_MAX, TimeUnit.SECONDS)) {
                LOG.warn("a profile is still being taken");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
