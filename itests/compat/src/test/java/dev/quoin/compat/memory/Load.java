package dev.quoin.compat.memory;

/** The four ways in which a client can make a server hold memory. */
enum Load {
    /** The largest valid request, many times at once. */
    LARGEST(Flood.Manner.ORDINARY),
    /** Requests that are small on the wire and large once decoded. */
    EXPANDING(Flood.Manner.ORDINARY),
    UNFINISHED(Flood.Manner.UNFINISHED),
    UNREAD(Flood.Manner.UNREAD);

    final Flood.Manner manner;

    Load(Flood.Manner manner) {
        this.manner = manner;
    }
}
