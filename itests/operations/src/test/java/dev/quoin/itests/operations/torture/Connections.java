package dev.quoin.itests.operations.torture;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;

/** Opens the clients' connections, and closes all of them at the end. */
final class Connections implements AutoCloseable {
    enum Protocol {
        GRPC,
        JSON,
        V2
    }

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final List<Transport> opened = new ArrayList<>();
    private volatile boolean authEnabled;

    /** From now on sessions log in, and a request without credentials must get nothing. */
    void onAuthEnabled() {
        authEnabled = true;
    }

    boolean authEnabled() {
        return authEnabled;
    }

    Transport transport(Protocol protocol, Node node) {
        Transport transport = protocol == Protocol.GRPC
                ? new GrpcTransport(node.member().clientPort())
                : new JsonTransport(node, http);
        opened.add(transport);
        return transport;
    }

    /** Over gRPC. */
    Session session(Node node, String user) {
        return session(Protocol.GRPC, node, user);
    }

    Session session(Protocol protocol, Node node, String user) {
        return new Session(transport(protocol, node), user, this::authEnabled);
    }

    V2Http v2(Node node, String user) {
        return new V2Http(node, http, user);
    }

    /** The body of the answer to a request without credentials, whatever its status. */
    String page(Node node, String path) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(node.url() + path))
                .timeout(Transport.TIMEOUT)
                .build();
        return http.send(request, HttpResponse.BodyHandlers.ofString()).body();
    }

    /** As root. */
    Store store(Protocol protocol, Node node) {
        return protocol == Protocol.V2 ? new V2Store(v2(node, "root")) : new V3Store(session(protocol, node, "root"));
    }

    @Override
    public void close() {
        opened.forEach(Transport::close);
    }
}
