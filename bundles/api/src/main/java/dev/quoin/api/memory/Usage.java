package dev.quoin.api.memory;

import java.util.concurrent.atomic.AtomicLongArray;

/** The bytes of a budget or of an account, in all and by what they are for. Any thread. */
final class Usage {
    private static final int REQUESTS = 0;
    private static final int LASTING = 1;
    private static final int WAITING = 2;
    private static final int PEERS = 3;
    private static final int RESPONSES = 4;
    private static final int ESSENTIAL = 5;

    private final AtomicLongArray bytes = new AtomicLongArray(ESSENTIAL + 1);

    void add(Charge.Kind kind, boolean essential, long more) {
        bytes.addAndGet(
                switch (kind) {
                    case REQUEST -> REQUESTS;
                    case LASTING -> LASTING;
                    case WAITING -> WAITING;
                    case PEER -> PEERS;
                    case RESPONSE -> RESPONSES;
                },
                more);
        if (essential && kind != Charge.Kind.WAITING) {
            bytes.addAndGet(ESSENTIAL, more);
        }
    }

    /** All but what waits. */
    long active() {
        return requests() + responses() + lasting() + peers();
    }

    long requests() {
        return bytes.get(REQUESTS);
    }

    long responses() {
        return bytes.get(RESPONSES);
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
