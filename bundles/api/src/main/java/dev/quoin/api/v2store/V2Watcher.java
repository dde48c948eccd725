package dev.quoin.api.v2store;

import org.osgi.annotation.versioning.ConsumerType;

/** Receives the events of one watch, one call at a time. Called while the tree is locked: must not block. */
@ConsumerType
public interface V2Watcher {

    /** The watch is registered at this index of the tree. Called once, before any event. */
    void started(long index);

    /** A change that the watch covers. All watchers of one change get the same object. */
    void changed(V2Event event);

    /** No more events follow: the one awaited event was delivered, or the tree is no longer in use. */
    void ended();
}
