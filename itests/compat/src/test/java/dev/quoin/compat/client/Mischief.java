package dev.quoin.compat.client;

import dev.quoin.client.Client;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.CallRelay;
import dev.quoin.itests.support.CarelessException;
import io.grpc.Status;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/** One run's random choices, what careless code does, and the violations that the run has found. Thread-safe. */
final class Mischief implements AutoCloseable {
    interface Step {
        void run() throws Exception;
    }

    /** Marks what a listener has thrown on purpose. */
    static final String INJECTED = "injected";

    final Set<String> violations = ConcurrentHashMap.newKeySet();
    final Random random;
    final String prefix;

    /** While a member restarts, the callers leave it most of the processors. */
    volatile boolean restarting;

    private final CompletableFuture<Void> calm = new CompletableFuture<>();
    private final ScheduledExecutorService timer = Executors.newScheduledThreadPool(1);
    private final List<Thread> callers = new ArrayList<>();
    private final Queue<CompletableFuture<?>> lateCalls = new ConcurrentLinkedQueue<>();
    private final Map<String, Set<BooleanSupplier>> holders = new HashMap<>();
    private final Map<String, AtomicInteger> counts = new ConcurrentHashMap<>();

    Mischief(long seed) {
        random = new Random(seed);
        prefix = "/" + UUID.randomUUID() + "/";
    }

    boolean oneIn(int count) {
        return !calm.isDone() && random.nextInt(count) == 0;
    }

    /** Returns a time below 512 ms with an even spread over the powers of two, so that it falls into every step of a request. */
    int millis() {
        return random.nextInt(1 << random.nextInt(10));
    }

    void pause(int millis) {
        calm.copy().completeOnTimeout(null, millis, TimeUnit.MILLISECONDS).join();
    }

    void later(Runnable task) {
        var unused = timer.schedule(task, millis(), TimeUnit.MILLISECONDS);
    }

    void check(boolean condition, String violation) {
        if (!condition) {
            violations.add(violation);
        }
    }

    AtomicInteger count(String what) {
        return counts.computeIfAbsent(what, absent -> new AtomicInteger());
    }

    /** Repeats a step on a thread of its own until the run calms down. */
    void caller(Step step) {
        Thread thread = new Thread(() -> {
            while (!calm.isDone()) {
                try {
                    pause(restarting ? 8 * millis() + 500 : 0);
                    step.run();
                } catch (Exception | AssertionError e) {
                    Status.Code code = Status.fromThrowable(e).getCode();
                    check(
                            code == Status.Code.UNAVAILABLE || code == Status.Code.DEADLINE_EXCEEDED,
                            "a caller got " + e);
                }
            }
        });
        thread.setDaemon(true);
        callers.add(thread);
        thread.start();
    }

    /** Sometimes blocks, for a moment or for the rest of the run, or throws any kind of {@code Throwable}. */
    void misbehave() {
        if (oneIn(8)) {
            pause(oneIn(30) ? Integer.MAX_VALUE : millis());
        }
        if (oneIn(10)) {
            throw CarelessException.undeclared(List.of(
                            new IOException(INJECTED),
                            new StackOverflowError(INJECTED),
                            new IllegalStateException(INJECTED))
                    .get(random.nextInt(3)));
        }
    }

    /** Gives a request up after a random time, in one of three ways. The result is empty if that came first. */
    <T> Optional<T> impatiently(CompletableFuture<T> request) {
        int way = random.nextInt(3);
        var unused = timer.schedule(
                () -> {
                    switch (way) {
                        case 0 -> request.cancel(true);
                        case 1 -> request.complete(null);
                        default -> request.completeExceptionally(new TimeoutException());
                    }
                },
                (oneIn(3) ? 16L : 1L) * millis(),
                TimeUnit.MILLISECONDS);
        return Optional.ofNullable(request.exceptionally(failure -> {
                    check(
                            failure instanceof CancellationException || failure instanceof TimeoutException,
                            "a request got " + failure);
                    return null;
                })
                .join());
    }

    /** Notes a caller that runs under a lock for as long as the supplier says so, and checks that it is the only one. */
    synchronized void enter(String lock, BooleanSupplier holds) {
        Set<BooleanSupplier> others = holders.computeIfAbsent(lock, absent -> new HashSet<>());
        others.removeIf(other -> !other.getAsBoolean());
        check(others.isEmpty() || !holds.getAsBoolean(), "two callers hold " + lock);
        others.add(holds);
        count(lock).incrementAndGet();
    }

    void workUnder(String lock, BooleanSupplier holds) {
        AtomicBoolean running = new AtomicBoolean(true);
        enter(lock, () -> running.get() && holds.getAsBoolean());
        pause(oneIn(3) ? 600 : millis() / 2);
        running.set(false);
    }

    /** Returns a view in which single calls are delayed, lose their reply, or arrive after they have failed. */
    Client unreliable(Client client) {
        return client.intercept(new CallRelay(call -> {
            if (!oneIn(6)) {
                return false;
            }
            switch (random.nextInt(4)) {
                case 0 -> later(call::pass);
                case 1 -> lateCalls.add(call.send().whenComplete((response, failure) -> later(call::reply)));
                case 2 -> lateCalls.add(call.send().whenComplete((response, failure) -> call.fail(Status.UNAVAILABLE)));
                default -> {
                    lateCalls.add(CompletableFuture.supplyAsync(() -> call, this::later)
                            .thenCompose(CallRelay.Call::send));
                    call.fail(Status.UNAVAILABLE);
                }
            }
            return true;
        }));
    }

    void calmDown() {
        calm.complete(null);
        eventually("the callers return", () -> callers.stream().noneMatch(Thread::isAlive));
        eventually("the late calls end", () -> lateCalls.stream().allMatch(CompletableFuture::isDone));
    }

    /** Once the run has failed, it waits only briefly, so that its report has all the violations. */
    void eventually(String what, Callable<Boolean> condition) {
        try {
            Await.until(Duration.ofSeconds(violations.isEmpty() ? 60 : 5), () -> what, condition);
        } catch (RuntimeException | AssertionError e) {
            violations.add("it is not so that " + what);
        }
    }

    @Override
    public void close() {
        calm.complete(null);
        timer.shutdown();
    }
}
