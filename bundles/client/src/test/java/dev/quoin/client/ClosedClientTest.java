package dev.quoin.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.client.transport.bridge.UnloadableThreadLocal;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Ports;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

/** What a client leaves in its JVM. {@code TomcatTest} in {@code itests/hosts} checks its class loader. */
final class ClosedClientTest {
    private static Client unconnected() {
        return Client.builder()
                .endpoints("http://127.0.0.1:" + Ports.free())
                .failoverTimeout(Duration.ofMillis(1))
                .build();
    }

    @Test
    void closeWaitsForACallbackThatRuns() throws InterruptedException {
        Semaphore entered = new Semaphore(0);
        Semaphore released = new Semaphore(0);
        CompletableFuture<Thread> worker = new CompletableFuture<>();
        Thread closing = Thread.currentThread();
        try (Client client = new ScriptedMember().client().build()) {
            client.store.transport.callback(() -> {
                worker.complete(Thread.currentThread());
                entered.release();
                while (closing.getState() != Thread.State.TIMED_WAITING && !released.tryAcquire()) {
                    Thread.onSpinWait();
                }
            });
            entered.acquire();
        }
        boolean alive = worker.join().isAlive();
        released.release();
        assertThat(alive).isFalse();
    }

    @Test
    void closeDoesNotWaitForEverForACallbackThatBlocks() {
        Semaphore released = new Semaphore(0);
        CompletableFuture<Thread> worker = new CompletableFuture<>();
        try (Client client = unconnected()) {
            client.store.transport.callback(() -> {
                worker.complete(Thread.currentThread());
                released.acquireUninterruptibly();
            });
            worker.join();
        }
        assertThat(worker.join().isAlive()).isTrue();
        released.release();
    }

    @Test
    void aThreadLocalValueLivesAsLongAsItsThreadEvenIfItRefersToThatThread() throws InterruptedException {
        UnloadableThreadLocal<List<Thread>> variable = new UnloadableThreadLocal<>();
        variable.set(List.of(Thread.currentThread()));
        CompletableFuture<WeakReference<Object>> ofEndedThread = new CompletableFuture<>();
        Thread other = new Thread(() -> {
            variable.set(List.of(Thread.currentThread()));
            ofEndedThread.complete(new WeakReference<>(variable.get()));
        });
        other.start();
        other.join();
        Await.until("the collection of the value", () -> {
            System.gc();
            // The variable drops the values of ended threads when a new thread uses it.
            Thread later = new Thread(() -> variable.set(List.of()));
            later.start();
            later.join();
            return ofEndedThread.join().refersTo(null);
        });
        assertThat(variable.get()).containsExactly(Thread.currentThread());
    }
}
