package dev.quoin.server.config;

/**
 * The pace of the background checksum scan.
 *
 * @param bytesPerSecond the maximum rate; 0 disables the scan
 * @param roundMillis from the start of a round to the start of the next, unless the round takes longer
 */
public record ScrubSettings(long bytesPerSecond, long roundMillis) {}
