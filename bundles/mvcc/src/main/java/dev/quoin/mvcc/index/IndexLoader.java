package dev.quoin.mvcc.index;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Makes an index of {@link IndexBlock}s, in the order in which they were saved. One thread. */
public final class IndexLoader {

    private final List<Leaf> leaves = new ArrayList<>();

    /** Adds a block. Its bytes are what was saved: they are not checked here. */
    public void add(ByteBuffer block) {
        while (block.hasRemaining()) {
            IndexBlock.readNext(block, leaves);
        }
    }

    /** Returns the index of all blocks, to which newer changes can be added. */
    public IndexReplay replay() {
        return new IndexReplay(KeyTree.of(leaves));
    }
}
