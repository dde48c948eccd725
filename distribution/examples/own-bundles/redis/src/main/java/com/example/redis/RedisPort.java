package com.example.redis;

import dev.quoin.api.endpoint.ServerTls;
import dev.quoin.client.Logins;
import java.io.IOException;
import java.net.*;
import java.util.Set;
import java.util.concurrent.*;
import java.util.concurrent.locks.LockSupport;
import org.osgi.service.component.annotations.*;

/** Listens for Redis clients, and serves each on a thread of its own. */
@Component(configurationPid = "com.example.redis")
public final class RedisPort {
    private static final int CONNECTIONS_MAX = 128;

    @interface Config {
        String host() default "127.0.0.1";
        int port() default 6379;
    }

    @Reference
    private Logins logins;

    /** Optional and dynamic (volatile), so that open connections outlive an update of the bundle "endpoint". */
    @Reference(cardinality = ReferenceCardinality.OPTIONAL)
    private volatile ServerTls tls;

    private final Set<RedisConnection> connections = ConcurrentHashMap.newKeySet();
    private final ExecutorService threads = Executors.newCachedThreadPool(task -> new Thread(task, "redis"));
    private ServerSocket listener;

    @Activate
    void start(Config config) throws IOException {
        listener = new ServerSocket(config.port(), CONNECTIONS_MAX, InetAddress.getByName(config.host()));
        threads.execute(() -> {
            while (!listener.isClosed()) {
                try {
                    admit(listener.accept(), tls);
                } catch (IOException e) {
                    LockSupport.parkNanos(100_000_000); // The listener is closed, or the process is out of files.
                }
            }
        });
    }

    private synchronized void admit(Socket socket, ServerTls present) throws IOException {
        if (present == null || connections.size() >= CONNECTIONS_MAX || listener.isClosed()) {
            socket.close();
            return;
        }
        RedisConnection connection = new RedisConnection(socket, logins);
        connections.add(connection);
        CompletableFuture.runAsync(() -> connection.serve(present), threads)
                .whenComplete((done, failure) -> connections.remove(connection));
    }

    @Deactivate
    synchronized void stop() throws IOException {
        listener.close();
        connections.forEach(RedisConnection::close);
        threads.shutdownNow();
    }
}
