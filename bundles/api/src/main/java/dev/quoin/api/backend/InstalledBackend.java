package dev.quoin.api.backend;

/**
 * A storage engine that is installed.
 *
 * @param name the name by which {@code --storage-backend} selects the engine
 * @param active whether the member's store uses this engine
 * @param durable whether the engine keeps its data after the process exits
 * @param sizeOnDisk the store's size on disk (or in memory) in bytes, or 0 if the engine is not active
 * @param sizeInUse the size of the store's keys and values in bytes, or 0 if the engine is not active
 */
public record InstalledBackend(String name, boolean active, boolean durable, long sizeOnDisk, long sizeInUse) {}
