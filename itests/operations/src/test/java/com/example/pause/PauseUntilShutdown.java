package com.example.pause;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.SynchronousBundleListener;

/**
 * Holds an operation that has stopped or installed a bundle, until the framework's shutdown reaches this one. It then creates the
 * file {@code paused} in the data directory.
 */
public final class PauseUntilShutdown implements BundleActivator {
    private final CompletableFuture<Boolean> stopped = new CompletableFuture<>();

    @Override
    public void start(BundleContext context) {
        Path marker = Path.of(context.getProperty("quoin.data.dir"), "paused");
        context.addBundleListener((SynchronousBundleListener) event -> pause(event, marker));
    }

    private void pause(BundleEvent event, Path marker) {
        String thread = Thread.currentThread().getName();
        if ((thread.equals("quoin-operations") || thread.equals("quoin-exchange"))
                && (event.getType() == BundleEvent.STOPPED || event.getType() == BundleEvent.INSTALLED)) {
            try {
                Files.writeString(marker, "");
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            stopped.join();
        }
    }

    @Override
    public void stop(BundleContext context) {
        stopped.complete(true);
    }
}
