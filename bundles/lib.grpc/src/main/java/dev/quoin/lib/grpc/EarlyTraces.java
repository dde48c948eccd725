package dev.quoin.lib.grpc;

import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;

/**
 * Keeps gRPC and Netty from retaining stack traces of other bundles. An exception refers to the classes on its stack, so one that
 * a library keeps would pin the class loader of its first caller. Classes with such a static exception are initialized here,
 * where no other bundle is on the stack.
 */
public final class EarlyTraces implements BundleActivator {
    /** Makes its {@code missingCallSite} when it is initialized. */
    static final String KEEPS_ONE = "io.grpc.internal.ManagedChannelOrphanWrapper$ManagedChannelReference";

    /** Read when that class is initialized. If true, each channel keeps the stack trace of its creation. */
    private static final String TRACKING = "io.grpc.ManagedChannel.enableAllocationTracking";

    @Override
    public void start(BundleContext context) throws ClassNotFoundException {
        // The property is restored for others in this JVM; the lock is one that all frameworks in it share.
        synchronized (System.getProperties()) {
            // An embedded member sets no system property. It starts this activator with the system bundle's context.
            boolean unset = context.getBundle().getBundleId() != 0
                    && System.getProperties().putIfAbsent(TRACKING, "false") == null;
            try {
                Class.forName(KEEPS_ONE);
            } finally {
                if (unset) {
                    System.clearProperty(TRACKING);
                }
            }
        }
        // Keeps the reason why it does not use Unsafe, as on Java 25.
        Class.forName("io.netty.util.internal.PlatformDependent");
        Class.forName("io.netty.util.concurrent.ImmediateEventExecutor");
        Class.forName("io.netty.handler.codec.http.HttpObjectDecoder");
    }

    @Override
    public void stop(BundleContext context) {}
}
