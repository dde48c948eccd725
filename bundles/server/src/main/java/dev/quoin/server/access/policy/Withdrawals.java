package dev.quoin.server.access.policy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import dev.quoin.api.auth.AuthState;
import dev.quoin.api.auth.Identity;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.StateStore;
import dev.quoin.rpc.authpb.User;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Follows the changes of users and roles, any of which may withdraw a right. The apply thread reports them, and any thread reads.
 *
 * <p>Invariant: {@link #changes} rises after the auth store has the new state, and before any later write can be read. Whoever
 * hands data to a client therefore only compares that number, and checks the client's rights again when it differs.
 *
 * <p>etcd's stored format does not say when a password was set. After a start, every password counts as set at the auth revision
 * of that start.
 */
public final class Withdrawals {
    private final long startRevision;

    /** The auth revisions of the passwords that were set since the start. It has at most one entry for each user. */
    private final Map<String, Long> passwordRevisions = new ConcurrentHashMap<>();

    /** One for each open watch stream. Guarded by itself. */
    private final Set<Runnable> listeners = new LinkedHashSet<>();

    private final AtomicBoolean notifying = new AtomicBoolean();
    private volatile Executor executor = Runnable::run;
    private volatile long changes;

    Withdrawals(long startRevision) {
        this.startRevision = startRevision;
    }

    /** The number of changes since the start. */
    public long changes() {
        return changes;
    }

    /** Sets where the listeners run, so that the apply thread does not wait for them. */
    public void notifyOn(Executor other) {
        executor = other;
    }

    /** Runs a task soon after each change, until it is removed. */
    public void add(Runnable listener) {
        synchronized (listeners) {
            listeners.add(listener);
        }
    }

    public void remove(Runnable listener) {
        synchronized (listeners) {
            listeners.remove(listener);
        }
    }

    /** Whether the user of a login by password has been deleted since, or has been given a new password. */
    boolean hasEnded(AuthState state, Identity login) {
        if (Long.compareUnsigned(login.revision(), state.revision()) >= 0) {
            return false;
        }
        return state.rolesOf(login.user()) == null
                || login.revision() < passwordRevisions.getOrDefault(login.user(), startRevision);
    }

    /** Reports an entry that the auth store has applied, and the state after it. */
    void applied(InternalRaftRequest entry, AuthState after) {
        if (entry.hasAuthUserAdd()) {
            passwordRevisions.put(entry.getAuthUserAdd().getName(), after.revision());
        } else if (entry.hasAuthUserChangePassword()) {
            passwordRevisions.put(entry.getAuthUserChangePassword().getName(), after.revision());
        } else if (entry.hasAuthUserDelete()) {
            passwordRevisions.remove(entry.getAuthUserDelete().getName());
        }
        changed();
    }

    /** Reports that the auth store has loaded {@code after} from a snapshot, whose store is about to replace the former one. */
    void reloaded(AuthState before, AuthState after, StateStore former, StateStore next) throws IOException {
        if (before.revision() != after.revision()) {
            passwordRevisions.keySet().removeIf(user -> after.rolesOf(user) == null);
            for (String user : after.users()) {
                ByteString known = passwordHash(former, user);
                if (known == null || !known.equals(passwordHash(next, user))) {
                    passwordRevisions.put(user, after.revision());
                }
            }
        }
        changed();
    }

    private static @Nullable ByteString passwordHash(StateStore store, String user) throws IOException {
        byte[] stored = store.get(Bucket.AUTH_USERS, user.getBytes(UTF_8));
        return stored == null ? null : User.parseFrom(stored).getPassword();
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // only the apply thread writes
    private void changed() {
        changes++;
        synchronized (listeners) {
            if (listeners.isEmpty()) {
                return;
            }
        }
        if (notifying.compareAndSet(false, true)) {
            executor.execute(this::notifyListeners);
        }
    }

    private void notifyListeners() {
        notifying.set(false);
        List<Runnable> all;
        synchronized (listeners) {
            all = List.copyOf(listeners);
        }
        all.forEach(Runnable::run);
    }
}
