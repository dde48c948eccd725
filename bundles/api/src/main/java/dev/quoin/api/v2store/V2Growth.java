package dev.quoin.api.v2store;

/**
 * What a write would add to a tree; negative where the tree would shrink.
 *
 * @param bytes added to {@link V2Store#bytes()}
 * @param heapBytes added to {@link V2Store#heapBytes()}
 */
public record V2Growth(long bytes, long heapBytes) {

    /** Of a write that adds nothing. */
    public static final V2Growth NONE = new V2Growth(0, 0);
}
