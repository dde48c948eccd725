package com.example.election;

import dev.quoin.client.Client;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.osgi.framework.BundleContext;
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

    private final AtomicReference<Runnable> unregister = new AtomicReference<>(() -> {});
    private final AutoCloseable campaign;

    @Activate
    public Candidate(@Reference Client client, BundleContext context) {
        campaign = client.leadership(ELECTION)
                .value("candidate")
                .ttl(TTL)
                .onGained(won -> unregister.set(context.registerService(Leadership.class, () -> won, null)::unregister))
                .onLost(() -> unregister.getAndSet(() -> {}).run())
                .start();
    }

    @Deactivate
    void stop() throws Exception {
        campaign.close();
    }
}
