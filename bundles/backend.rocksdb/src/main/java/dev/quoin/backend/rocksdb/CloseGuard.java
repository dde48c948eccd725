package dev.quoin.backend.rocksdb;

import dev.quoin.api.backend.BackendException;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;

/** Keeps native objects from being freed during a call, and from being called afterwards. It is thread-safe. */
final class CloseGuard {

    interface Call<T extends @Nullable Object> {
        T call() throws RocksDBException, BackendException;
    }

    interface Action {
        void run() throws RocksDBException, BackendException;
    }

    private final ReadWriteLock lock = new ReentrantReadWriteLock();
    private final String name;
    private boolean closed;

    /** @param name what is guarded, for error messages */
    CloseGuard(String name) {
        this.name = name;
    }

    <T extends @Nullable Object> T read(Call<T> call) throws BackendException {
        return call("cannot read", call);
    }

    /** @param failure the start of an error message, which the name completes */
    void run(String failure, Action action) throws BackendException {
        var unused = call(failure, () -> {
            action.run();
            return true;
        });
    }

    private <T extends @Nullable Object> T call(String failure, Call<T> call) throws BackendException {
        lock.readLock().lock();
        try {
            if (closed) {
                throw new BackendException(name + " is closed");
            }
            return call.call();
        } catch (RocksDBException e) {
            throw Failures.of(failure + " " + name, e);
        } finally {
            lock.readLock().unlock();
        }
    }

    /** Waits for the running calls and refuses later ones. It returns true to the first caller, who frees the objects. */
    boolean close() {
        lock.writeLock().lock();
        try {
            boolean first = !closed;
            closed = true;
            return first;
        } finally {
            lock.writeLock().unlock();
        }
    }
}
