package dev.quoin.v2.keys;

import dev.quoin.api.v2store.V2Event;
import dev.quoin.api.v2store.V2Watcher;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Passes events on while their client may read them. After each change of users or roles it holds them back until the client has
 * been checked again, and ends the wait if the client is refused. Any thread.
 *
 * <p>It begins by holding events back, because rights may change between a request's check and the start of its watch. The next
 * watcher is never called with this object's lock held.
 */
final class PermittedWatcher implements V2Watcher {
    /** With more events than this during one check, the wait ends after them. Its client resumes with {@code waitIndex}. */
    static final int HELD_MAX = 10_000;

    private final V2Watcher next;
    private final Supplier<CompletableFuture<Boolean>> permitted;
    private final Executor checks;

    // Guarded by this.
    private final Queue<V2Event> held = new ArrayDeque<>(0);
    private boolean holding = true;
    private boolean changedMeanwhile;
    private boolean ended;

    /** @param checks runs the checks, which cannot be done under the store's lock */
    PermittedWatcher(V2Watcher next, Supplier<CompletableFuture<Boolean>> permitted, Executor checks) {
        this.next = next;
        this.permitted = permitted;
        this.checks = checks;
    }

    /** Call it once the watch is registered. */
    void check() {
        synchronized (this) {
            changedMeanwhile = false;
        }
        var unused = permitted.get().whenComplete((allowed, failure) -> {
            if (failure == null && allowed) {
                release();
            } else {
                refuse();
            }
        });
    }

    /** See {@code KeyStore.watch}. */
    void accountsChanged() {
        synchronized (this) {
            changedMeanwhile = true;
            if (holding || ended) {
                return;
            }
            holding = true;
        }
        checks.execute(this::check);
    }

    private void release() {
        boolean again;
        boolean last;
        while (true) {
            V2Event event;
            synchronized (this) {
                again = changedMeanwhile;
                last = ended;
                event = again ? null : held.poll();
                holding = again || event != null;
            }
            if (event == null) {
                break;
            }
            next.changed(event);
        }
        if (again) {
            checks.execute(this::check);
        } else if (last) {
            next.ended();
        }
    }

    private void refuse() {
        synchronized (this) {
            ended = true;
            held.clear();
        }
        next.ended();
    }

    @Override
    public void started(long index) {
        next.started(index);
    }

    @Override
    public void changed(V2Event event) {
        synchronized (this) {
            if (ended) {
                return;
            }
            if (holding) {
                held.add(event);
                ended = held.size() >= HELD_MAX;
                return;
            }
        }
        next.changed(event);
    }

    @Override
    public void ended() {
        synchronized (this) {
            ended = true;
            if (holding) {
                return;
            }
        }
        next.ended();
    }
}
