package dev.quoin.api.v2store;

import org.jspecify.annotations.Nullable;

/**
 * The result of an operation on a {@link V2Store}. Watchers receive it for each change.
 *
 * @param action etcd's name of the operation: get, create, set, update, delete, compareAndSwap, compareAndDelete or
 *     expire
 * @param node the node after the operation
 * @param previous the node before the change, or null if there was none or the operation was a read
 * @param refresh whether only the expiration changed and watchers are not notified; etcd leaves it out of its answers
 * @param index index of the tree after the operation, {@code X-Etcd-Index} over HTTP
 */
public record V2Event(String action, V2Node node, @Nullable V2Node previous, boolean refresh, long index) {

    /** Returns whether the operation created a new node, which the HTTP API reports with status 201. */
    public boolean created() {
        return action.equals("create") || (action.equals("set") && previous == null);
    }
}
