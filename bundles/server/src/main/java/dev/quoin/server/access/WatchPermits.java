package dev.quoin.server.access;

import com.google.protobuf.ByteString;
import dev.quoin.api.mvcc.DuplicateWatchIdException;
import dev.quoin.api.mvcc.EmptyWatchRangeException;
import dev.quoin.api.mvcc.WatchSpec;
import dev.quoin.api.mvcc.WatchStream;
import dev.quoin.api.server.MemberException;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.server.access.policy.Permit;
import dev.quoin.server.access.policy.Withdrawals;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Knows which watchers of one client's stream may still get events. Every batch asks {@link #allows}, which compares two numbers
 * unless users or roles have changed. After a change the stream is checked once: by the next batch, or by {@link Withdrawals}
 * if it is quiet. Its watchers are checked only if the rights of its own user have changed.
 *
 * <p>The store offers batches with its lock held, so this object's lock is never held while the store is called.
 */
public final class WatchPermits implements AutoCloseable {
    private static final ByteString UNBOUNDED = ByteString.copyFrom(new byte[1]);
    private static final long NEVER = -1;

    /** Is told what has ended, with this object's lock held. */
    public interface Listener {
        void withdrawn(long watchId, MemberException reason);

        void loginEnded(MemberException reason);
    }

    private final Permit permit;
    private final Withdrawals withdrawals;
    private final ByteString ownKey;
    private final Listener listener;
    private final Runnable onChange = this::check;

    /** The number of changes at which every batch may pass. */
    private volatile long allPassAt = NEVER;

    // Guarded by this.
    private final Map<Long, WatchSpec> permitted = new HashMap<>();

    /** Those that the listener has yet to cancel. */
    private final Set<Long> withdrawn = new HashSet<>();

    /** The store may offer a watcher its events before it has told its ID. */
    private @Nullable WatchSpec creating;

    private @Nullable MemberException creatingRefusal;
    private long checkedAt = NEVER;
    private long checkedRights = NEVER;
    private boolean ended;

    /** @param ownKey a key that the client must also be able to write, or an empty value */
    public WatchPermits(Permit permit, ByteString ownKey, Listener listener) {
        this.permit = permit;
        this.withdrawals = permit.withdrawals();
        this.ownKey = ownKey;
        this.listener = listener;
    }

    /** From now on, quiet watchers end too. */
    public void start() {
        withdrawals.add(onChange);
    }

    /** Whether a batch may be offered. Call it after the batch has been read. */
    public boolean allows(long watchId) {
        return allPassAt == withdrawals.changes() || allowsAfterCheck(watchId);
    }

    private synchronized boolean allowsAfterCheck(long watchId) {
        check();
        return !ended && !withdrawn.contains(watchId) && (creatingRefusal == null || permitted.containsKey(watchId));
    }

    /** Creates a watcher that has just been authorised. It is checked again, because rights may have changed since. */
    public long create(WatchStream stream, WatchSpec spec) throws DuplicateWatchIdException, EmptyWatchRangeException {
        synchronized (this) {
            check();
            creating = spec;
            checkLogin();
            creatingRefusal = ended ? null : refusal(spec);
            updateAllPass();
        }
        try {
            long id = stream.create(spec);
            created(id, spec);
            return id;
        } finally {
            synchronized (this) {
                creating = null;
                creatingRefusal = null;
                updateAllPass();
            }
        }
    }

    private synchronized void created(long id, WatchSpec spec) {
        if (creatingRefusal == null) {
            permitted.put(id, spec);
        } else {
            withdraw(id, creatingRefusal);
        }
    }

    /** Call it once the store has cancelled the watcher. */
    public synchronized void forget(long watchId) {
        permitted.remove(watchId);
        withdrawn.remove(watchId);
        updateAllPass();
    }

    private synchronized void check() {
        long changes = withdrawals.changes();
        if (changes == checkedAt) {
            return;
        }
        if (creating != null || !permitted.isEmpty()) {
            checkLogin();
        }
        long rights = permit.rightsVersion();
        if (!ended && rights != checkedRights) {
            checkedRights = rights;
            permitted.entrySet().removeIf(watcher -> {
                MemberException refusal = refusal(watcher.getValue());
                if (refusal != null) {
                    withdraw(watcher.getKey(), refusal);
                }
                return refusal != null;
            });
            if (creating != null && creatingRefusal == null) {
                creatingRefusal = refusal(creating);
            }
        }
        checkedAt = changes;
        updateAllPass();
    }

    private void checkLogin() {
        MemberException refusal = ended ? null : permit.loginRefusal();
        if (refusal != null) {
            ended = true;
            listener.loginEnded(refusal);
        }
    }

    private @Nullable MemberException refusal(WatchSpec spec) {
        ByteString end = spec.end();
        return permit.refusal(access -> {
            access.read(spec.key(), end == null ? ByteString.EMPTY : end.isEmpty() ? UNBOUNDED : end);
            if (!ownKey.isEmpty()) {
                access.put(PutRequest.newBuilder().setKey(ownKey).build());
            }
        });
    }

    private void withdraw(long watchId, MemberException reason) {
        withdrawn.add(watchId);
        listener.withdrawn(watchId, reason);
    }

    private void updateAllPass() {
        allPassAt = ended || creatingRefusal != null || !withdrawn.isEmpty() ? NEVER : checkedAt;
    }

    @Override
    public void close() {
        withdrawals.remove(onChange);
    }
}
