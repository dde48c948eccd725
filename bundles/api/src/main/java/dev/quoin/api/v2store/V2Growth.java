package dev.quoin.api.v2store;

/**
 * The amounts by which a write would change the size of a {@link V2Store}. They are negative if the tree would shrink.
 *
 * @param bytes the change in {@link V2Store#bytes()}
 * @param heapBytes the change in {@link V2Store#heapBytes()}
 */
public record V2Growth(long bytes, long heapBytes) {

    /** The result for a write that does not change the size. */
    public static final V2Growth NONE = new V2Growth(0, 0);
}
