package dev.quoin.operations;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class QueryExecutorTest {
    private static final String NO_CONTEXT = "Invalid BundleContext.";

    private final QueryExecutor questions = new QueryExecutor();
    /** What the process would print: no thread has anybody else to tell. */
    private final BlockingQueue<String> uncaught = new LinkedBlockingQueue<>();

    @AfterEach
    void close() {
        questions.close();
    }

    /** Runs on the thread of a question, so that only its own end is heard of. */
    private void hearOfThisThread() {
        Thread.currentThread()
                .setUncaughtExceptionHandler((thread, failure) -> uncaught.add(String.valueOf(failure.getMessage())));
    }

    @Test
    void whoAskedAFrameworkThatIsGoneEndsQuietly() throws InterruptedException {
        CompletableFuture<Thread> asking = new CompletableFuture<>();
        CountDownLatch stopped = new CountDownLatch(1);
        CountDownLatch ended = new CountDownLatch(1);
        questions.later(() -> {
            hearOfThisThread();
            asking.complete(Thread.currentThread());
            awaitQuietly(stopped);
            throw new IllegalStateException(NO_CONTEXT);
        });
        Thread asker = asking.join();
        questions.ignoreEvents();
        questions.later(() -> uncaught.add("an event was looked into after the end"));
        stopped.countDown();
        questions.execute(ended::countDown);
        assertThat(ended.await(1, TimeUnit.MINUTES)).as("callers are answered").isTrue();
        questions.close();
        asker.join(TimeUnit.MINUTES.toMillis(1));
        assertThat(asker.isAlive()).isFalse();
        assertThat(uncaught).isEmpty();
    }

    @Test
    void aFailureBeforeTheEndIsHeardOf() throws InterruptedException {
        questions.later(() -> {
            hearOfThisThread();
            throw new IllegalStateException(NO_CONTEXT);
        });
        assertThat(uncaught.poll(1, TimeUnit.MINUTES)).isEqualTo(NO_CONTEXT);
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
