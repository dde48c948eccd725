package dev.quoin.api.memory;

import java.util.concurrent.atomic.AtomicLongArray;

/** The bytes of a budget or of an account, in all and by what they are for. Any thread. */
final class Usage {
    private static final int TOTAL = 0;
    private static final int LASTING = 1;
    private static final int WAITING = 2;
    private static final int PEERS = 3;
    private static final int ESSENTIAL = 4;

    private final AtomicLongArray bytes = new AtomicLongArray(ESSENTIAL + 1);

    void add(Charge charge, long more) {
        bytes.addAndGet(TOTAL, more);
        switch (charge.kind) {
            case REQUEST -> {}
            case LASTING -> bytes.addAndGet(LASTING, more);
            case WAITING -> bytes.addAndGet(WAITING, more);
            case PEER -> bytes.addAndGet(PEERS, more);
        }
        if (charge.essential) {
            bytes.addAndGet(ESSENTIAL, more);
        }
    }

    long total() {
        return bytes.get(TOTAL);
    }

    long lasting() {
        return bytes.get(LASTING);
    }

    long waiting() {
        return bytes.get(WAITING);
    }

    long peers() {
        return bytes.get(PEERS);
    }

    long essential() {
        return bytes.get(ESSENTIAL);
    }
}
