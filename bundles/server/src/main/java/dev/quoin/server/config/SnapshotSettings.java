package dev.quoin.server.config;

/** When to snapshot and what to keep. */
public record SnapshotSettings(
        DataDirectory directory, long snapshotCount, int maxSnapshots, int maxWals, boolean markWithConfState) {}
