package dev.quoin.launcher.embedded;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;

/**
 * One member's reference to the activators of {@link SharedLibraries}. Their state is process-wide, so they are started
 * when the first member joins, and stopped when the last one leaves. Thread-safe.
 */
public final class SharedActivators {
    private static final List<BundleActivator> RUNNING = new ArrayList<>();
    private static int members;

    private final List<String> classes;
    private @Nullable BundleContext joined;

    public SharedActivators(List<String> classes) {
        this.classes = classes;
    }

    public void join(BundleContext context) {
        synchronized (SharedActivators.class) {
            joined = context;
            if (members++ > 0) {
                return;
            }
            try {
                for (String name : classes) {
                    Object activator = Class.forName(name).getConstructor().newInstance();
                    ((BundleActivator) activator).start(context);
                    RUNNING.add((BundleActivator) activator);
                }
            } catch (Exception e) {
                throw new IllegalStateException("a shared library does not start", e);
            }
        }
    }

    /** Does nothing if this member has not joined. */
    public void leave() {
        synchronized (SharedActivators.class) {
            BundleContext context = joined;
            joined = null;
            if (context == null || --members > 0) {
                return;
            }
            try {
                for (BundleActivator activator : RUNNING) {
                    activator.stop(context);
                }
            } catch (Exception e) {
                throw new IllegalStateException("a shared library does not stop", e);
            } finally {
                RUNNING.clear();
            }
        }
    }
}
