package com.example.pause;

import java.util.concurrent.CompletableFuture;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.SynchronousBundleListener;

/** Holds an operation that has stopped or installed a bundle, until the framework's shutdown reaches this one. */
public final class PauseUntilShutdown implements BundleActivator {
    private final CompletableFuture<Boolean> stopped = new CompletableFuture<>();

    @Override
    public void start(BundleContext context) {
        context.addBundleListener((SynchronousBundleListener) this::pause);
    }

    private void pause(BundleEvent event) {
        String thread = Thread.currentThread().getName();
        if ((thread.equals("quoin-operations") || thread.equals("quoin-exchange"))
                && (event.getType() == BundleEvent.STOPPED || event.getType() == BundleEvent.INSTALLED)) {
            System.err.println("the operation is paused");
            stopped.join();
        }
    }

    @Override
    public void stop(BundleContext context) {
        stopped.complete(true);
    }
}
