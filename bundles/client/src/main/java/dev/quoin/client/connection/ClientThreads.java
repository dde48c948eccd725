package dev.quoin.client.connection;

import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/** Creates the threads of one client, and waits for their end. Thread-safe. */
final class ClientThreads implements ThreadFactory {
    private final Set<Thread> created = Collections.newSetFromMap(new WeakHashMap<>());

    @Override
    public synchronized Thread newThread(Runnable task) {
        Thread thread = new Thread(task, "etcd-client");
        thread.setDaemon(true);
        created.add(thread);
        return thread;
    }

    private synchronized List<Thread> all() {
        return List.copyOf(created);
    }

    /**
     * The wait has a limit, because a thread may be in the application's code. One of the client's own threads does not wait, since the
     * others may be waiting for it.
     */
    void awaitEnd(int secondsMax) throws InterruptedException {
        List<Thread> threads = all();
        if (threads.contains(Thread.currentThread())) {
            return;
        }
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(secondsMax);
        for (Thread thread : threads) {
            TimeUnit.NANOSECONDS.timedJoin(thread, end - System.nanoTime());
        }
    }
}
