package dev.quoin.operator.restore;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.quoin.archiver.store.TemporaryDisk;
import dev.quoin.operator.runtime.OperatorPod;
import dev.quoin.operator.storage.Snapshot;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Serves verified snapshots over HTTPS, each only to the holder of its random token. The port is open only while there
 * is one to serve. Tokens are kept in memory, so they end with this process.
 */
final class BackupServer implements AutoCloseable {
    private static final String PATH = "/v1/backup/";
    private static final int TOKEN_BYTES = 32;
    private static final int THREADS_MAX = 8;
    private static final int WAITING_REQUESTS_MAX = 32;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final OperatorPod operator;
    private final Issuer issuer;
    private final Map<String, Offer> offers = new ConcurrentHashMap<>();
    private @Nullable ServerIdentity identity;
    private @Nullable Listener listener;

    /** Asked once, for the first offer. */
    interface Issuer {
        ServerIdentity issue(InetAddress address) throws IOException;
    }

    private record Offer(Snapshot snapshot, Ticket ticket) {}

    private record Listener(HttpsServer server, ThreadPoolExecutor threads) {}

    BackupServer(OperatorPod operator, Issuer issuer) {
        this.operator = operator;
        this.issuer = issuer;
    }

    /** The snapshot's file is deleted when the offer is withdrawn. */
    synchronized Ticket offer(String id, Snapshot snapshot) throws IOException {
        withdraw(id);
        InetAddress address = operator.address();
        if (identity == null) {
            identity = issuer.issue(address);
        }
        if (listener == null) {
            listener = listen(identity);
        }
        byte[] token = new byte[TOKEN_BYTES];
        RANDOM.nextBytes(token);
        try {
            int port = listener.server().getAddress().getPort();
            URI url = new URI("https", null, address.getHostAddress(), port, PATH + id, null, null);
            Ticket ticket = new Ticket(url.toString(), HexFormat.of().formatHex(token), identity.certificate());
            offers.put(id, new Offer(snapshot, ticket));
            return ticket;
        } catch (URISyntaxException e) {
            throw new IOException(e);
        }
    }

    Optional<Ticket> ticket(String id) {
        return Optional.ofNullable(offers.get(id)).map(Offer::ticket);
    }

    synchronized void withdraw(String id) throws IOException {
        Offer offer = offers.remove(id);
        if (offers.isEmpty() && listener != null) {
            listener.server().stop(0);
            listener.threads().shutdownNow();
            listener = null;
        }
        if (offer != null) {
            Files.deleteIfExists(offer.snapshot().file());
        }
    }

    private Listener listen(ServerIdentity tls) throws IOException {
        InetSocketAddress address = operator.listenAddress();
        HttpsServer server;
        try {
            server = HttpsServer.create(address, 0);
        } catch (IOException e) {
            throw new IOException("cannot listen on " + address + " (-restore-listen-addr): " + e.getMessage(), e);
        }
        ThreadPoolExecutor threads = new ThreadPoolExecutor(
                THREADS_MAX, THREADS_MAX, 0, TimeUnit.SECONDS, new ArrayBlockingQueue<>(WAITING_REQUESTS_MAX));
        server.setHttpsConfigurator(new HttpsConfigurator(tls.context()));
        server.setExecutor(threads);
        server.createContext(PATH, this::serve);
        server.start();
        return new Listener(server, threads);
    }

    private void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            Offer offer = offers.get(exchange.getRequestURI().getPath().substring(PATH.length()));
            String given = String.valueOf(exchange.getRequestHeaders().getFirst("Authorization"));
            if (offer == null
                    || !exchange.getRequestMethod().equals("GET")
                    || !MessageDigest.isEqual(
                            ("Bearer " + offer.ticket().token()).getBytes(UTF_8), given.getBytes(UTF_8))) {
                exchange.sendResponseHeaders(HttpURLConnection.HTTP_FORBIDDEN, -1);
                return;
            }
            exchange.sendResponseHeaders(
                    HttpURLConnection.HTTP_OK, offer.snapshot().size());
            try (InputStream content =
                    TemporaryDisk.newInputStream(offer.snapshot().file())) {
                content.transferTo(exchange.getResponseBody());
            }
        }
    }

    @Override
    public void close() throws IOException {
        for (String id : List.copyOf(offers.keySet())) {
            withdraw(id);
        }
    }
}
