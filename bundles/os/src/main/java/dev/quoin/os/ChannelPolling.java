package dev.quoin.os;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** A file's channel cannot be selected, so it is polled, with a delay that doubles. */
final class ChannelPolling {
    /** A read or a write, which returns 0 if it would block. */
    interface Transfer {
        int attempt() throws IOException;
    }

    private static final long DELAY_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long DELAY_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);

    private ChannelPolling() {}

    /** Returns the first result that is not 0. An earlier interrupt is held back meanwhile, because it would close the channel. */
    static int transfer(Transfer transfer) throws IOException {
        boolean interrupted = Thread.interrupted();
        try {
            int bytes;
            for (long delay = DELAY_NANOS_MIN;
                    (bytes = transfer.attempt()) == 0;
                    delay = Math.min(2 * delay, DELAY_NANOS_MAX)) {
                LockSupport.parkNanos(delay);
            }
            return bytes;
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
