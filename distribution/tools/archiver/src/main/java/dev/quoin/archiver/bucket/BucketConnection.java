package dev.quoin.archiver.bucket;

import dev.quoin.common.http.OutboundHttp;
import java.time.Duration;

/**
 * How a bucket is reached.
 *
 * @param retryDelay the pause before the first retry of a request; it doubles for each further one
 */
public record BucketConnection(OutboundHttp http, Duration retryDelay) {

    /** Follows the proxy and certificate variables of this process. */
    public static final BucketConnection DEFAULT =
            new BucketConnection(new OutboundHttp(System.getenv(), Duration.ofSeconds(30)), Duration.ofMillis(500));

    /** As {@link #DEFAULT}, and also follows {@code AWS_CA_BUNDLE}. */
    public static final BucketConnection AWS =
            DEFAULT.withCaFile(System.getenv().getOrDefault("AWS_CA_BUNDLE", ""));

    /** How often one request is sent before its failure is reported to the caller. */
    static final int ATTEMPTS_MAX = 3;

    BucketConnection withCaFile(String path) {
        return new BucketConnection(http.withCaFile(path), retryDelay);
    }

    Duration retryDelayMax() {
        return retryDelay.multipliedBy(1 << ATTEMPTS_MAX);
    }
}
