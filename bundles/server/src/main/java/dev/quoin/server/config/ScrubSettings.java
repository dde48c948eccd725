package dev.quoin.server.config;

/**
 * How fast it is read back.
 *
 * @param bytesPerSecond at most this much; 0 for nothing at all
 * @param roundMillis from the begin of a round to the begin of the next, unless the round takes longer
 */
public record ScrubSettings(long bytesPerSecond, long roundMillis) {}
