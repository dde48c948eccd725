package dev.quoin.api.shares;

/**
 * The member's calculation of what counts against {@link MemoryShare#STATE}. The member's {@code StateStore.Checkpoint} implements it, so that
 * the store can refuse a switch to an engine on the heap after which the member would refuse writes. Any thread.
 */
public interface StateHeap {
    /** Returns the heap that the replicated state would take, with its reserves, if the storage engine kept these bytes there. */
    long usedBytesWith(long engineBytes);

    /** Returns the bytes from which the member counts as short of space. */
    long lowSpaceBytes();
}
