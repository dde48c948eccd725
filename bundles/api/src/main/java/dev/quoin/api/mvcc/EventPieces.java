package dev.quoin.api.mvcc;

import org.osgi.annotation.versioning.ConsumerType;

/**
 * A batch of watch events whose encoding is too large for the heap. It is offered only to a listener that
 * {@link WatchListener#acceptsPieces accepts pieces}. That listener must neither call {@link #encoded} nor copy all
 * {@link #events}. Any thread may call these methods, and they do not block.
 */
@ConsumerType
public interface EventPieces extends WatchEvents {

    /** The size in bytes that a piece exceeds only if it has a single event. */
    int PIECE_BYTES = 128 << 10;

    /** Returns the number of pieces, which is at least 1. */
    int pieceCount();

    /** Returns the length of a piece in bytes, without decoding it. */
    int pieceBytes(int index);

    /** Returns a part of {@link #encoded} that consists of whole events. Each call decodes it again. */
    byte[] piece(int index);

    /** Returns the heap that this batch takes, in bytes. */
    long heapBytes();
}
