package dev.quoin.itests.support;

/** A build without {@code -Dci}, {@code -Dfull} and {@code -Dtest}. It has no etcd, and runs fewer seeds. */
public final class PlainBuild {
    private PlainBuild() {}

    public static boolean isRunning() {
        return Boolean.getBoolean("test.plain");
    }
}
