/**
 * The multi-version key-value store, with its leases and watches.
 *
 * <p>The {@code mvcc} bundle provides this API, and {@code server} uses it. All writes are made by the <em>apply
 * thread</em>, which applies committed Raft entries. Any thread may read keys, and such a read never waits for a write
 * to reach the disk. The apply thread writes a key without a lease like this:
 *
 * <pre>{@code
 * StoreTxn storeTxn = stateStore.begin();
 * try {
 *     MvccTxn txn = mvccStore.begin(storeTxn);
 *     txn.put(key, value, 0);
 *     txn.end();
 * } finally {
 *     storeTxn.end();
 * }
 * }</pre>
 */
@Version("1.1.1")
@NullMarked
package dev.quoin.api.mvcc;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.versioning.Version;
