package dev.quoin.server.config;

/** When to snapshot and what to keep. */
public record SnapshotSettings(
        DataDirectory directory,
        long snapshotCount,
        long catchUpEntries,
        int maxSnapshots,
        int maxWals,
        boolean markWithConfState) {}
