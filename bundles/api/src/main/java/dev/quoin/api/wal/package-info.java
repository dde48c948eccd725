/**
 * The write-ahead log (WAL), which stores Raft's entries and hard state in etcd's format.
 *
 * <p>The {@code wal} bundle provides this API, and {@code server} uses it. An entry must be durable before the member
 * sends any message that acknowledges it. Each open log is owned by one thread, which uses it like this:
 *
 * <pre>{@code
 * try (WriteAheadLog log = logs.open(directory, mark)) {
 *     LogContent recovered = log.takeContent();
 *     // Start Raft from the recovered content. Then, for each batch:
 *     log.save(hardState, entries);
 * }
 * }</pre>
 */
@Version("1.0.2")
@NullMarked
package dev.quoin.api.wal;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.versioning.Version;
