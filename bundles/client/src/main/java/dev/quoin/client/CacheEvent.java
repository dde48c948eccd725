package dev.quoin.client;

import dev.quoin.client.cache.Change;
import dev.quoin.rpc.mvccpb.KeyValue;
import java.util.Optional;

/**
 * A change of one key in a {@link PrefixCache}.
 */
public final class CacheEvent {
    /** What has happened to the key, as the cache sees it. */
    public enum Type {
        /** The key was not in the cache. The first load has one such event for each key. */
        CREATED,
        /** The key was in the cache, and has been written. */
        UPDATED,
        /** The key has left the cache. */
        DELETED
    }

    private final Change change;

    CacheEvent(Change change) {
        this.change = change;
    }

    /** Returns what has happened to the key. */
    public Type type() {
        return change.current() == null ? Type.DELETED : change.previous() == null ? Type.CREATED : Type.UPDATED;
    }

    /** Returns the whole key, decoded as UTF-8. The entries have its bytes. */
    public String key() {
        return change.key().toStringUtf8();
    }

    /** Returns the entry after the change, or nothing for a deletion. */
    public Optional<KeyValue> current() {
        return Optional.ofNullable(change.current());
    }

    /** Returns the entry of the key's last event, or nothing for a new key. */
    public Optional<KeyValue> previous() {
        return Optional.ofNullable(change.previous());
    }

    /** Returns the revision of the change. For a merged deletion it is a revision at which the key was gone. */
    public long revision() {
        return change.revision();
    }

    /**
     * Returns whether the event may stand for several writes, and be out of order with the events of other keys. That is so for
     * the first load, after a compaction or a restore that the cache has missed, and for a listener that is far behind.
     */
    public boolean isMerged() {
        return change.merged();
    }

    @Override
    public String toString() {
        return type() + " " + Keys.quoted(change.key()) + " at revision " + revision();
    }
}
