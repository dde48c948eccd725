package dev.quoin.itests.operations.torture;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.BooleanSupplier;

/**
 * Two processes of {@code etcdctl lock} during each fault: one holds the lock and one waits for it. After the fault the waiter
 * must get the lock, and only once the holder has been told to release it.
 */
final class GoLock implements AutoCloseable {
    private static final String NAME = "go-lock";

    /** Longer than the two faults for which a process lives. */
    private static final int TTL_SECONDS = 600;

    private final Administrator administrator;
    private final Findings findings;
    private final Deque<Contender> queue = new ArrayDeque<>();
    private int handOvers;

    private final class Contender {
        private final GoProcess process;
        private final Thread reader;
        private volatile boolean mayLock;
        private volatile boolean mayEnd;
        private volatile boolean locked;
        private volatile boolean timedOut;

        Contender(Node node, boolean first) throws IOException {
            mayLock = first;
            // Go's client waits for a session's first renewal as long as for a connection, whatever the TTL, and the
            // fault may come before that renewal.
            process = new GoProcess(node, "lock", "--ttl=" + TTL_SECONDS, "--dial-timeout=" + TTL_SECONDS + "s", NAME);
            reader = new Thread(() -> read("etcdctl lock on " + node));
        }

        private void read(String name) {
            try {
                String reason = process.read(this::take);
                if (GoProcess.timedOut(reason)) {
                    Journal.show(name + " is started again after: " + reason);
                    timedOut = true;
                } else if (!mayEnd) {
                    throw new AssertionError("it ended: " + reason);
                }
            } catch (IOException | AssertionError e) {
                findings.add(name, e);
            }
        }

        private boolean take(String line) {
            if (!line.startsWith(NAME + "/")) {
                return false;
            }
            if (!mayLock) {
                throw new AssertionError("got the lock while another process held it");
            }
            locked = true;
            return true;
        }
    }

    GoLock(Administrator administrator, Findings findings) {
        this.administrator = administrator;
        this.findings = findings;
    }

    /**
     * Adds processes on a member until one holds the lock and one waits for it.
     *
     * @param session on that member: another one may show a key earlier, and a write that a fault interrupts ends etcdctl
     */
    void enqueue(Node node, Session session) throws IOException {
        while (queue.size() < 2) {
            Contender contender = new Contender(node, queue.isEmpty());
            queue.add(contender);
            contender.reader.start();
            if (!await(
                    "creates its key on " + node,
                    () -> Administrator.keys(session, NAME).size() == queue.size())) {
                startOver();
            }
        }
    }

    /** Releases the lock, and waits until the next process has it. */
    void release() {
        Contender holder = queue.getFirst();
        Contender waiter = queue.getLast();
        if (await("gets the free lock", () -> holder.locked)) {
            waiter.mayLock = true;
            holder.mayEnd = true;
            holder.process.terminate();
            if (await("gets the released lock", () -> waiter.locked && !holder.reader.isAlive())) {
                queue.removeFirst();
                handOvers++;
                return;
            }
        }
        startOver();
    }

    int handOvers() {
        return handOvers;
    }

    /** False if a process timed out instead. */
    private boolean await(String what, BooleanSupplier done) {
        BooleanSupplier timedOut = () -> queue.stream().anyMatch(contender -> contender.timedOut);
        Waiting.await("etcdctl lock " + what)
                .failFast(findings::requireNone)
                .until(() -> timedOut.getAsBoolean() || done.getAsBoolean());
        return !timedOut.getAsBoolean();
    }

    private void startOver() {
        close();
        queue.clear();
        administrator.keys(NAME).forEach(key -> administrator.revoke(key.getLease()));
    }

    @Override
    public void close() {
        for (Contender contender : queue) {
            contender.mayEnd = true;
            contender.process.close();
        }
    }
}
