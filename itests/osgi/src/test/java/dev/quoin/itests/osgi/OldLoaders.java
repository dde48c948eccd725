package dev.quoin.itests.osgi;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.ref.Reference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.WeakHashMap;
import org.awaitility.core.ConditionTimeoutException;
import org.osgi.framework.Bundle;
import org.osgi.framework.wiring.BundleWiring;

/** Class loaders that are to be collected once their bundles are replaced or gone. */
final class OldLoaders {
    private final Map<ClassLoader, String> names = new WeakHashMap<>();

    /** Adds the one that the bundle has now. */
    void add(Bundle bundle) {
        names.put(bundle.adapt(BundleWiring.class).getClassLoader(), bundle.getSymbolicName());
    }

    /** Waits, for a bounded time, until all are collected. Else it fails, and leaves a heap dump that tells who holds them. */
    void awaitCollected() throws IOException {
        try {
            await().atMost(Client.PATIENCE).until(() -> {
                System.gc();
                if (!names.isEmpty()) {
                    clearSoftReferences();
                }
                return names.isEmpty();
            });
        } catch (ConditionTimeoutException e) {
            throw new AssertionError("something holds the class loaders of " + names.values() + ": " + dumpHeap(), e);
        }
    }

    /**
     * The JDK keeps classes in caches of soft references, which {@link System#gc} does not clear. The JVM must clear all soft
     * references before it throws an {@link OutOfMemoryError}. One array larger than the heap causes that error without taking
     * memory from other threads. A class loader that is strongly reachable stays, and fails the test.
     */
    @SuppressWarnings("ReachabilityFenceUsage") // the fence only keeps the allocation from being optimised away
    private static void clearSoftReferences() {
        int length = Math.toIntExact(Runtime.getRuntime().maxMemory() / Long.BYTES + 1);
        assertThatThrownBy(() -> Reference.reachabilityFence(new long[length])).isInstanceOf(OutOfMemoryError.class);
    }

    private static Path dumpHeap() throws IOException {
        Path dump = Files.createTempDirectory(Path.of("target"), "leak").resolve("heap.hprof");
        ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class).dumpHeap(dump.toString(), true);
        return dump.toAbsolutePath();
    }
}
