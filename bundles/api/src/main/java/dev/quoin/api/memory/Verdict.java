package dev.quoin.api.memory;

/** Tells whether a charge fits, and if it does not, whether the charges behind it have to wait. */
enum Verdict {
    FITS,
    /** The class has no room. The charges behind this one have to wait too, or it might never get its turn. */
    CLASS_FULL,
    /** The charge does not fit for a reason of its own, such as its connection's limit. Other connections may pass it. */
    PASSABLE
}
