package dev.quoin.embedded;

import dev.quoin.client.Client;
import dev.quoin.client.ClientBuilder;
import dev.quoin.common.datadir.DataLayout;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A member of a Quoin or etcd cluster that runs inside this JVM, with its own class loader. It is thread-safe.
 *
 * <p>It logs to the application's SLF4J. It never exits the JVM, handles a signal, adds a shutdown hook, sets a system property
 * or installs a security provider, so the application must {@link #close} it, and should react to its {@link #failure}.
 */
public final class EmbeddedMember implements AutoCloseable {
    private final Lifecycle lifecycle;
    private final ClientUrls urls;
    private final Consumer<ClientBuilder> clientSettings;
    private final Function<List<String>, Client> membershipClients;
    private final List<String> joinEndpoints;
    private final Object leaving = new Object();

    /** Guarded by {@link #leaving}. */
    private boolean left;

    private @Nullable Client client;
    private boolean closed;

    EmbeddedMember(
            Lifecycle lifecycle,
            ClientUrls urls,
            Consumer<ClientBuilder> clientSettings,
            Function<List<String>, Client> membershipClients,
            List<String> joinEndpoints) {
        this.membershipClients = membershipClients;
        this.joinEndpoints = joinEndpoints;
        this.lifecycle = lifecycle;
        this.urls = urls;
        this.clientSettings = clientSettings;
    }

    /** Returns a new builder. It needs at least a data directory or a configuration file. */
    public static MemberBuilder builder() {
        return new MemberBuilder();
    }

    /**
     * Returns a future that completes when the member first serves clients, which requires a majority of its cluster. It fails
     * with a {@link MemberException} if the member fails or is closed before that. A member that {@linkplain MemberBuilder#join joins}
     * is ready once it has been promoted. Callbacks may block.
     */
    public CompletableFuture<Void> ready() {
        return lifecycle.ready();
    }

    /**
     * Returns a future that completes with the reason when the member has stopped by itself, where {@code bin/etcd} would exit.
     * Its ports and files have been released by then, unless {@link #close} throws. If the member is closed first, the future
     * fails with a {@link java.util.concurrent.CancellationException} as its cause. Callbacks may block, and may close the member.
     */
    public CompletableFuture<MemberException> failure() {
        return lifecycle.failure();
    }

    /**
     * Runs the checks of {@code /readyz}, and returns a future of why the member is not ready now, or of empty if it is. A member with
     * {@link MemberBuilder#members} or {@link MemberBuilder#join} is ready only while it votes at its current address. The future never fails.
     * Without a quorum it can take the member's request time-out, which is 7 seconds by default. Callbacks may block.
     */
    public CompletableFuture<Optional<String>> checkReadiness() {
        return lifecycle.checkReadiness();
    }

    /**
     * Runs the checks of {@link #checkReadiness}, and returns a future of the text of each problem by its code. A program decides by the
     * codes, such as {@code no_leader}, which the manual's page on embedding lists. A later release may add codes, and may change texts.
     *
     * @since 2.0
     */
    public CompletableFuture<Map<String, String>> readinessProblems() {
        return lifecycle.readinessProblems();
    }

    /**
     * Returns what is wrong with the cluster's voters although the member may be ready: that the cluster cannot lose another one, or that
     * they differ from {@link MemberBuilder#members}. The list is empty while the member does not run. This method does not block.
     */
    public List<String> warnings() {
        return lifecycle.warnings();
    }

    /** Returns the client URLs that the member advertises, for any etcd client. */
    public List<URI> clientUrls() {
        return urls.advertised().stream().map(URI::create).toList();
    }

    /**
     * Returns the client of this member, which is created by the first call and closed with the member. It connects to a client
     * URL and has no special rights: give it TLS files and credentials with {@link MemberBuilder#client}.
     *
     * @throws IllegalStateException if the member is closed
     */
    public Client client() {
        synchronized (this) {
            if (closed) {
                throw new IllegalStateException("the member is closed");
            }
            if (client == null) {
                ClientBuilder builder = Client.builder().endpoints(urls.local()).proxyVariables(Map.of());
                clientSettings.accept(builder);
                client = builder.build();
            }
            return client;
        }
    }

    /**
     * Removes the member from its cluster, and then closes it. That is no {@link #failure}. The data directory stays. With {@link MemberBuilder#replace}, the
     * next start sets it aside and joins again. It blocks uninterruptibly, tries for about 30 seconds, and may be called more than once.
     *
     * @throws MemberException if the member does not run, is the only voter, or is needed for the quorum. It is not closed then
     */
    public void leave() {
        synchronized (leaving) {
            if (!left && !lifecycle.awaitRemoval(Duration.ZERO)) {
                List<String> local = List.of(urls.local());
                lifecycle.leaving(true);
                try (Client own = membershipClients.apply(local);
                        Client cluster = membershipClients.apply(joinEndpoints.isEmpty() ? local : joinEndpoints)) {
                    new Departure(own, cluster, lifecycle).run();
                    left = true;
                } finally {
                    lifecycle.leaving(left);
                    if (left) {
                        lifecycle.recordDeparture(DataLayout.LEFT);
                    } else if (lifecycle.checkReadiness().join().isEmpty()) {
                        // A removal that has timed out without a quorum may still be committed.
                        lifecycle.recordDeparture("");
                    }
                }
            }
        }
        close();
    }

    /**
     * Closes the client, lets other clients' requests in flight finish, transfers leadership if the member leads, and stops the member.
     * It blocks uninterruptibly until the member's ports, files and threads are released. The data directory stays. It may be called more than once.
     *
     * @throws MemberException if a bundle does not stop
     */
    @Override
    public void close() {
        Client open;
        synchronized (this) {
            closed = true;
            open = client;
            client = null;
        }
        try {
            if (open != null) {
                open.close();
            }
        } finally {
            lifecycle.stop();
        }
    }
}
