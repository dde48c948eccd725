package dev.quoin.peer;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The known members ({@link RemotePeer}), and the senders not yet in the membership ({@link Remote}). Thread-safe. */
final class PeerTable {
    /** Any sender that knows the cluster ID can add a {@link Remote}, so further ones are ignored. */
    static final int REMOTES_MAX = 64;

    private final Map<Long, RemotePeer> peers = new ConcurrentHashMap<>();
    private final Map<Long, Remote> remotes = new ConcurrentHashMap<>();

    @Nullable
    RemotePeer find(long id) {
        return peers.get(id);
    }

    @Nullable
    Remote remote(long id) {
        return remotes.get(id);
    }

    Map<Long, RemotePeer> peers() {
        return peers;
    }

    Map<Long, Remote> remotes() {
        return remotes;
    }
}
