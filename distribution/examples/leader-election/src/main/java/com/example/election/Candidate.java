package com.example.election;

import dev.quoin.client.Client;
import dev.quoin.client.Keys;
import dev.quoin.client.Lease;
import dev.quoin.client.Ownership;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

/** Campaigns while the member of this framework serves, and registers {@link Leadership} while it leads. */
@Component(
        service = {},
        immediate = true)
public final class Candidate {
    private static final String ELECTION = "example/leader";
    private static final Duration TTL = Duration.ofSeconds(2);
    private static final long RETRY_MILLIS = 100;
    private static final long STOP_MILLIS_MAX = 5_000;

    private final Client client;
    private final BundleContext context;
    private final Thread thread = new Thread(this::run, "election");

    @Activate
    public Candidate(@Reference Client client, BundleContext context) {
        this.client = client;
        this.context = context;
    }

    @Activate
    void start() {
        thread.setDaemon(true);
        thread.start();
    }

    private void run() {
        try {
            while (true) {
                try {
                    campaign(client.lease(TTL).get());
                } catch (ExecutionException unavailableOrDeposed) {
                    Thread.sleep(RETRY_MILLIS);
                }
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    private void campaign(Lease lease) throws InterruptedException, ExecutionException {
        try {
            Ownership won = client.election(ELECTION)
                    .campaign(lease, Keys.of("candidate"))
                    .get();
            ServiceRegistration<Leadership> leadership = context.registerService(Leadership.class, () -> won, null);
            try {
                lease.done().get();
            } finally {
                leadership.unregister();
            }
        } finally {
            // If the store cannot be reached, the lease expires by itself.
            lease.revoke()
                    .orTimeout(1, TimeUnit.SECONDS)
                    .exceptionally(failure -> null)
                    .join();
        }
    }

    @Deactivate
    @SuppressWarnings("Interruption") // The thread is this class's own.
    void stop() throws InterruptedException {
        thread.interrupt();
        thread.join(STOP_MILLIS_MAX);
    }
}
