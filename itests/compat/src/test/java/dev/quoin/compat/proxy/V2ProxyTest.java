package dev.quoin.compat.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Quoin's v2 proxy and etcd's, each in front of an etcd of its own, get the same requests. */
@Timeout(300)
final class V2ProxyTest {
    private static final List<String> REQUESTS = List.of(
            "PUT /v2/keys/a value=1",
            "GET /v2/keys/a",
            "HEAD /v2/keys/a",
            "PUT /v2/keys/a?prevValue=0 value=2",
            "PUT /v2/keys/with%20space%3F?value=a%26b+c",
            "POST /v2/keys/queue value=job",
            "PUT /v2/keys/large value=" + "x".repeat(500_000),
            "GET /v2/keys/large",
            "GET /v2/keys/a?wait=true&waitIndex=1",
            "DELETE /v2/keys/a",
            "GET /v2/keys/a",
            "PATCH /v2/keys/a",
            "GET /v2/machines",
            "GET /v2/config/local/proxy",
            "PUT /v2/config/local/proxy",
            "GET /nothing");
    private static final Set<String> COMPARED_HEADERS =
            Set.of("content-type", "allow", "x-etcd-index", "content-length");

    private static Server proxy(Server.Kind kind, Path directory, String mode, String peer) throws IOException {
        return CommandLines.start(
                kind,
                directory,
                "--proxy=" + mode,
                "--data-dir=proxy",
                "--listen-client-urls=http://127.0.0.1:PORT",
                "--initial-cluster=m=" + peer);
    }

    private static Server member(Path directory, int peerPort) throws Exception {
        Server member = CommandLines.start(
                Server.Kind.ETCD, directory, Map.of(), CommandLines.member("m", peerPort, "--enable-v2"));
        member.awaitLine("enabled capabilities for version");
        member.awaitLine("ready to serve client requests");
        return member;
    }

    private static String describe(HttpResponse<String> response, Server member) {
        Map<String, List<String>> headers = new TreeMap<>(response.headers().map());
        headers.keySet().retainAll(COMPARED_HEADERS);
        if (response.body().length() > 1000 || response.uri().toString().contains("wait=true")) {
            headers.remove("content-length"); // Either may send a long body or a watch in chunks.
        }
        String body = response.body().replace(member.endpoint(), "MEMBER");
        return response.statusCode() + " " + headers + " " + (body.length() > 1000 ? body.hashCode() : body);
    }

    private static List<String> session(Server.Kind kind, Path directory) throws Exception {
        int peerPort = Ports.free();
        List<String> answers = new ArrayList<>();
        try (Server member = member(directory, peerPort);
                Server proxy = proxy(kind, directory, "on", "http://127.0.0.1:" + peerPort)) {
            proxy.awaitLine("endpoints found");
            proxy.awaitLine("listening");
            for (String request : REQUESTS) {
                String[] words = (request + " ").split(" ", 3);
                answers.add(words[0] + " " + words[1] + ": "
                        + describe(Http.send(words[0], proxy.endpoint() + words[1], words[2].strip()), member));
            }
            answers.add(
                    Files.readString(directory.resolve("proxy/proxy/cluster")).replace(":" + peerPort, ":PEER"));
            answers.addAll(Http.get(proxy.endpoint() + "/metrics")
                    .lines()
                    .filter(line -> line.matches("etcd_proxy_(requests|handled).*"))
                    .sorted()
                    .toList());
            member.stop();
            answers.add(describe(Http.send("GET", proxy.endpoint() + "/v2/keys/a", ""), member));
            answers.add(describe(Http.send("GET", proxy.endpoint() + "/v2/keys/a", ""), member));
        }
        return answers;
    }

    @Test
    void answersAsEtcdsProxyDoes(@TempDir Path directory) throws Exception {
        FutureTask<List<String>> etcd = new FutureTask<>(() -> session(Server.Kind.ETCD, directory.resolve("etcd")));
        new Thread(etcd).start();
        assertThat(session(Server.Kind.QUOIN, directory.resolve("quoin"))).containsExactlyElementsOf(etcd.get());
    }

    @Test
    void takesItsPeersFromItsFileStreamsWatchesAndRefusesWritesWhenReadOnly(@TempDir Path directory) throws Exception {
        int peerPort = Ports.free();
        Path file = Files.createDirectories(directory.resolve("proxy/proxy")).resolve("cluster");
        Files.writeString(file, "{\"PeerURLs\":[\"http://127.0.0.1:" + peerPort + "\"]}");
        try (Server proxy = proxy(Server.Kind.QUOIN, directory, "readonly", "http://127.0.0.1:" + Ports.free())) {
            proxy.awaitLine("listening");
            assertThat(Http.send("GET", proxy.endpoint() + "/v2/keys/", "").statusCode())
                    .isEqualTo(503);
            try (Server member = member(directory, peerPort)) {
                proxy.awaitLine("httpproxy: endpoints found");
                assertThat(Http.send("PUT", proxy.endpoint() + "/v2/keys/a", "value=1")
                                .statusCode())
                        .isEqualTo(501);
                var watch = Http.request("GET", proxy.endpoint() + "/v2/keys/a?wait=true&stream=true", "");
                try (Stream<String> lines = Http.CLIENT
                        .send(watch, HttpResponse.BodyHandlers.ofLines())
                        .body()) {
                    Iterator<String> events = lines.iterator();
                    for (String value : List.of("first", "second")) {
                        Http.send("PUT", member.endpoint() + "/v2/keys/a", "value=" + value);
                        assertThat(events.next()).contains("\"value\":\"" + value + "\"");
                    }
                }
            }
            assertThat(proxy.stop()).isZero();
        }
    }
}
