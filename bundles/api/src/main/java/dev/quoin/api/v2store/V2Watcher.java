package dev.quoin.api.v2store;

import org.osgi.annotation.versioning.ConsumerType;

/**
 * Receives the events of one watch, one call at a time. The methods are called while the tree is locked, so they must
 * not block.
 */
@ConsumerType
public interface V2Watcher {

    /** Reports the index of the tree at which the watch was registered. It is called once, before any event. */
    void started(long index);

    /** Receives a change that matches the watch. All watchers of a change receive the same object. */
    void changed(V2Event event);

    /**
     * Reports that no more events will follow, because a one-time watch has received its event or the tree is no longer
     * in use.
     */
    void ended();
}
