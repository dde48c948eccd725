package dev.quoin.api.backend;

/** The failures that a write to a durable engine must survive once the call has returned. */
public enum Durability {
    /** The write is visible to readers and survives a crash of the process, but may be lost in a power failure. */
    BUFFERED,
    /** The write is synced to disk, and also survives a power failure. */
    SYNCED
}
