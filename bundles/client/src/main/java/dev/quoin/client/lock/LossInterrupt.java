package dev.quoin.client.lock;

import io.grpc.Status;

/** Interrupts the thread that has created it when that thread's lock is lost, and never after the thread has unlocked. Thread-safe. */
public final class LossInterrupt {
    private final Thread holder = Thread.currentThread();
    private boolean armed = true;
    private boolean sent;

    /** An application that closes its own client needs no telling. */
    public synchronized void lost(Status reason) {
        if (armed && reason.getCode() != Status.Code.CANCELLED && !holder.isInterrupted()) {
            sent = true;
            holder.interrupt();
        }
    }

    /**
     * Takes back an interrupt of this class, so that a pool's thread does not carry it into its next task. The holder calls this.
     *
     * @return whether there was one
     */
    public synchronized boolean disarm() {
        armed = false;
        if (sent) {
            var unused = Thread.interrupted();
        }
        return sent;
    }
}
