package dev.quoin.common.errors;

/** Parts of error messages that must hold wherever a member runs. They are constants, so a module need not embed this class. */
public final class Advice {
    public static final String RAISE_HEAP =
            "raise QUOIN_HEAP (heapBytes for an embedded member, -Xmx in an OSGi container)";

    private Advice() {}
}
