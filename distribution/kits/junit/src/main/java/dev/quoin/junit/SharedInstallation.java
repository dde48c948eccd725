package dev.quoin.junit;

import dev.quoin.embedded.runtime.Installation;
import dev.quoin.embedded.runtime.TemporaryDirectory;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The installation and the ports that all clusters of the JVM share, until the last holder releases them. If the JVM ends
 * before that, a shutdown hook closes the clusters that are still open. Thread-safe.
 */
final class SharedInstallation {
    private static @Nullable SharedInstallation current;
    private static int holders;

    private final Installation installation;
    private final Ports ports = new Ports();
    private final Set<Cluster> clusters = ConcurrentHashMap.newKeySet();
    private final Thread hook = new Thread(this::closeAtExit, "quoin-junit-exit");

    private SharedInstallation(Installation installation) {
        this.installation = installation;
    }

    /** Unpacks the distribution if that has not been done. Each call must be followed by one of {@link #release}. */
    static synchronized SharedInstallation acquire() {
        SharedInstallation shared = current;
        if (shared == null) {
            long heap = Runtime.getRuntime().maxMemory();
            TemporaryDirectory directory =
                    TemporaryDirectory.create(TemporaryDirectory.defaultParent(), "quoin-junit-");
            shared = new SharedInstallation(Installation.open(directory, heap, heap, null));
            Runtime.getRuntime().addShutdownHook(shared.hook);
            current = shared;
        }
        holders++;
        return shared;
    }

    static synchronized void release() {
        holders--;
        SharedInstallation shared = current;
        if (holders == 0 && shared != null) {
            current = null;
            try {
                Runtime.getRuntime().removeShutdownHook(shared.hook);
            } catch (IllegalStateException e) {
                // The JVM is ending, and the hook deletes the installation.
                return;
            }
            shared.ports.close();
            shared.installation.close();
        }
    }

    Installation installation() {
        return installation;
    }

    Ports ports() {
        return ports;
    }

    void opened(Cluster cluster) {
        clusters.add(cluster);
    }

    void closed(Cluster cluster) {
        clusters.remove(cluster);
    }

    private void closeAtExit() {
        try (installation) {
            clusters.forEach(Cluster::close);
        }
    }
}
