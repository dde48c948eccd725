package dev.quoin.client;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.protobuf.ByteString;
import dev.quoin.client.connection.Calls;
import dev.quoin.client.lock.LossInterrupt;
import dev.quoin.client.lock.Patience;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;

/** A {@link Mutex} as a lock that belongs to a thread. */
final class ReentrantMutex implements Lock {
    record Holder(ByteString name, Thread thread) {}

    record Held(Ownership ownership, long count, LossInterrupt interrupt) {
        Held plus(long change) {
            return new Held(ownership, count + change, interrupt);
        }
    }

    private final Mutex mutex;
    private final ByteString name;

    /** What the threads hold of all the client's locks. Only its own thread changes an entry. */
    private final Map<Holder, Held> holds;

    ReentrantMutex(Mutex mutex, ByteString name, Map<Holder, Held> holds) {
        this.mutex = mutex;
        this.name = name;
        this.holds = holds;
    }

    Optional<Ownership> current() {
        return Optional.ofNullable(holds.get(holder())).map(Held::ownership);
    }

    @Override
    public void lock() {
        if (!reenter()) {
            enter(Optional.of(Calls.join(mutex.request(Patience.unlimited()))));
        }
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
        checkInterrupt();
        if (!reenter()) {
            enter(Optional.of(mutex.lock()));
        }
    }

    @Override
    public boolean tryLock() {
        boolean interrupted = Thread.interrupted();
        try {
            return reenter() || enter(mutex.tryLock());
        } catch (InterruptedException e) {
            interrupted = true;
            return false;
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
        checkInterrupt();
        return reenter() || enter(mutex.awaitHolder(unit.toNanos(time)));
    }

    @Override
    public void unlock() {
        Held held = holds.remove(holder());
        if (held == null) {
            throw new IllegalMonitorStateException("this thread does not hold the lock " + Keys.quoted(name));
        }
        boolean lost = !held.ownership().isHeld();
        if (held.count() > 1) {
            holds.put(holder(), held.plus(-1));
        } else {
            lost |= held.interrupt().disarm();
            held.ownership().close();
        }
        if (lost) {
            throw lost();
        }
    }

    @Override
    public Condition newCondition() {
        throw new UnsupportedOperationException("a distributed lock has no conditions");
    }

    private Holder holder() {
        return new Holder(name, Thread.currentThread());
    }

    private boolean reenter() {
        Held held = holds.get(holder());
        if (held == null) {
            return false;
        }
        if (!held.ownership().isHeld()) {
            throw lost();
        }
        holds.put(holder(), held.plus(1));
        return true;
    }

    @CanIgnoreReturnValue
    private boolean enter(Optional<Ownership> acquired) {
        acquired.ifPresent(ownership -> {
            LossInterrupt interrupt = new LossInterrupt();
            holds.put(holder(), new Held(ownership, 1, interrupt));
            ownership.onLost(interrupt::lost);
        });
        return acquired.isPresent();
    }

    private IllegalMonitorStateException lost() {
        return new IllegalMonitorStateException(
                "the lock " + Keys.quoted(name)
                        + " was lost while this thread held it, or its lease could not be renewed in time, so another holder may have run meanwhile");
    }

    private static void checkInterrupt() throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
    }
}
