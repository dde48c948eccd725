package dev.quoin.raft.invariant;

/** Assertions that are always enabled: a violation means corrupt state, which must not be replicated. */
public final class Invariant {

    private Invariant() {}

    /** Fails unless the condition holds. */
    public static void check(boolean condition, String what) {
        if (!condition) {
            throw new IllegalStateException(what);
        }
    }

    /** Fails unless the condition holds, showing two numbers. */
    public static void check(boolean condition, String what, long left, long right) {
        if (!condition) {
            throw new IllegalStateException(what + ": " + left + ", " + right);
        }
    }
}
