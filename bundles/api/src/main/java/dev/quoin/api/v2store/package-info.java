/**
 * etcd's v2 store, which is a replicated tree of directories and keys in memory.
 *
 * <p>The {@code v2store} bundle provides this API. The {@code v2} bundle uses it for the v2 HTTP API, and
 * {@code server} also keeps the membership and the cluster version in the tree. Only the apply thread, which applies
 * committed Raft entries, may write to a member's tree.
 *
 * <pre>{@code
 * V2Store tree = stores.create();
 * tree.set("/1/greeting", false, "hello", 0, false);
 * String value = tree.get("/1/greeting", false, false).node().value();
 * }</pre>
 */
@Version("1.1.1")
@NullMarked
package dev.quoin.api.v2store;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.versioning.Version;
