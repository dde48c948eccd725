/**
 * A storage engine on H2's MVStore: a log of chunks in one file, with one B-tree for each bucket.
 *
 * <p>Directory: {@code store.mv}, the file; {@code lock}, held while the store is open.
 *
 * <p>Every commit is durable. MVStore recovers to the newest chunk that has its header and footer, and does not check the
 * bytes between them; so a chunk's body is synced before its footer is written, and the footer before the next commit. A
 * flipped bit is found by the checksum that {@code backend} stores with each value.
 */
@NullMarked
package dev.quoin.backend.mvstore;

import org.jspecify.annotations.NullMarked;
