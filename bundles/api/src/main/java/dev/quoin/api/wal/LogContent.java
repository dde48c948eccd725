package dev.quoin.api.wal;

import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.HardState;
import java.util.List;

/**
 * The data that was read from a write-ahead log when it was opened.
 *
 * @param metadata the log's metadata record, equal in all its segments
 * @param hardState the newest hard state, or {@link HardState#EMPTY} if none was saved
 * @param entries the entries after the mark that the log was opened from, in index order, without those that later
 *     writes replaced
 */
@SuppressWarnings("ArrayRecordComponent") // the metadata is opaque and handed through
public record LogContent(byte[] metadata, HardState hardState, List<Entry> entries) {}
