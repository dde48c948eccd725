package dev.quoin.v3.watch;

/**
 * Settings of watch streams.
 *
 * @param progressMillis time after which an idle watcher gets a progress notification, if it asked for them
 * @param fragmentBytes size at which a response is split, for watchers that accept fragments
 */
public record WatchSettings(long progressMillis, int fragmentBytes) {

    private static final long PROGRESS_MILLIS_MIN = 100;
    private static final int GRPC_OVERHEAD_BYTES = 512 * 1024;

    /** Derives the settings from the configured values, with etcd's minimum interval and its allowance for gRPC's overhead. */
    public static WatchSettings of(long progressMillis, int requestBytesMax) {
        return new WatchSettings(Math.max(progressMillis, PROGRESS_MILLIS_MIN), requestBytesMax + GRPC_OVERHEAD_BYTES);
    }
}
