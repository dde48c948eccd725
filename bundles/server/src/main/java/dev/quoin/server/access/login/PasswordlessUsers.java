package dev.quoin.server.access.login;

import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.StateStore;
import dev.quoin.rpc.authpb.User;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The users that were added with {@code --no-password}, who stay so for life. The apply thread writes, and any thread reads. */
public final class PasswordlessUsers {

    private volatile Set<String> names = ConcurrentHashMap.newKeySet();

    /** Reads the users of a store, in place of those before. */
    public void load(StateStore store) throws IOException {
        Set<String> found = ConcurrentHashMap.newKeySet();
        try (BackendSnapshot records = store.pin();
                BackendSnapshot.Cursor cursor = records.scan(Bucket.AUTH_USERS, new byte[0], null)) {
            while (cursor.next()) {
                User user = User.parseFrom(cursor.value());
                if (user.getOptions().getNoPassword()) {
                    found.add(user.getName().toStringUtf8());
                }
            }
        }
        names = found;
    }

    /** Reports an entry that the auth store has applied. */
    public void applied(InternalRaftRequest entry) {
        if (entry.getAuthUserAdd().getOptions().getNoPassword()) {
            names.add(entry.getAuthUserAdd().getName());
        } else if (entry.hasAuthUserDelete()) {
            names.remove(entry.getAuthUserDelete().getName());
        }
    }

    boolean contains(String user) {
        return names.contains(user);
    }
}
