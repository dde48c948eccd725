package com.example.greeter;

import dev.quoin.client.Client;
import dev.quoin.client.Keys;
import dev.quoin.client.Lease;
import dev.quoin.embedded.EmbeddedMember;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.stereotype.Component;

/** Campaigns for the leadership among the copies, and again whenever its lease is lost. */
@Component
class Candidate {
    static final String ELECTION = "greeter/leader";

    private static final Logger LOG = LoggerFactory.getLogger(Candidate.class);
    private static final Duration TTL = Duration.ofSeconds(10);
    private static final long RETRY_MILLIS = 1_000;

    private final Client client;
    private final String name;
    private final Thread thread = new Thread(this::run, "election");
    private volatile Lease leading;

    Candidate(EmbeddedMember member, MemberProperties properties) {
        this.client = member.client();
        this.name = properties.name();
    }

    /** Returns whether this copy should do the work that only one may do. */
    boolean isLeader() {
        Lease lease = leading;
        return lease != null && lease.isAlive();
    }

    @PostConstruct
    void start() {
        thread.start();
    }

    private void run() {
        try {
            while (true) {
                try {
                    campaign(client.lease(TTL).get());
                } catch (ExecutionException e) {
                    LOG.info("{} will campaign again: {}", name, e.getCause().getMessage());
                    Thread.sleep(RETRY_MILLIS);
                }
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    private void campaign(Lease lease) throws InterruptedException, ExecutionException {
        try {
            client.election(ELECTION).campaign(lease, Keys.of(name)).get();
            leading = lease;
            LOG.info("{} is the leader", name);
            lease.done().get();
        } finally {
            leading = null;
            // The next candidate takes over at once. If the cluster cannot be reached, the lease expires by itself.
            lease.revoke()
                    .orTimeout(2, TimeUnit.SECONDS)
                    .exceptionally(failure -> null)
                    .join();
        }
    }

    @PreDestroy
    void stop() throws InterruptedException {
        thread.interrupt();
        thread.join();
    }
}
