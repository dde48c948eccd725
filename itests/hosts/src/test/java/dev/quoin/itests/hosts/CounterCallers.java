package dev.quoin.itests.hosts;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Http;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Draws numbers from the copies of the Spring Boot example, with one caller for each copy's URL. */
final class CounterCallers implements AutoCloseable {
    private final Map<String, Caller> callers = new ConcurrentHashMap<>();
    private final Queue<Long> numbers = new ConcurrentLinkedQueue<>();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private final ScheduledExecutorService threads;

    private final class Caller {
        private volatile boolean active;
        private final AtomicInteger answers = new AtomicInteger();

        synchronized void count(String url) {
            try {
                if (active) {
                    numbers.add(Long.parseLong(
                            Http.send("POST", url + "/counter", "").body()));
                    answers.incrementAndGet();
                }
            } catch (IOException | NumberFormatException e) {
                failures.add(e.toString());
            }
        }

        /** Waits for the request that is under way. */
        synchronized void stop() {
            active = false;
        }
    }

    CounterCallers(List<String> urls) {
        threads = Executors.newScheduledThreadPool(urls.size());
        for (String url : urls) {
            Caller caller = new Caller();
            callers.put(url, caller);
            // More calls would take the processors from a copy that starts.
            var unused = threads.scheduleWithFixedDelay(() -> caller.count(url), 0, 1, TimeUnit.SECONDS);
        }
    }

    void call(String url) {
        requireNonNull(callers.get(url)).active = true;
    }

    void stopCalling(String url) {
        requireNonNull(callers.get(url)).stop();
    }

    /** Waits until each copy that is called has handed out further numbers. */
    void awaitAnswers() {
        callers.forEach((url, caller) -> {
            int before = caller.answers.get();
            Await.until(
                    Await.LIMIT,
                    () -> "numbers from " + url + " after " + this,
                    () -> !caller.active || caller.answers.get() > before + 1);
        });
    }

    /** Stops all calls, and asserts that no number was handed out twice, and that only failed requests have used up others. */
    void assertExact(String url) throws IOException {
        callers.values().forEach(Caller::stop);
        long counter = Long.parseLong(Http.get(url + "/counter"));
        assertThat(numbers).doesNotHaveDuplicates().allMatch(number -> number <= counter);
        assertThat(counter - numbers.size())
                .as("numbers that went to failed requests: %s", failures)
                .isBetween(0L, (long) failures.size());
        System.out.println("The counter is " + counter + " after " + this);
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }

    @Override
    public String toString() {
        return numbers.size() + " answers and these failures: " + failures;
    }
}
