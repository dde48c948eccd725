package dev.quoin.compat.gateway;

import static dev.quoin.compat.gateway.GatewayClient.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import dev.quoin.compat.proxy.CommandLines;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Release;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.tls.Authority;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** With authentication on, the gateway, locks, elections and profiles act as their caller and as nobody else. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class IdentityTest {

    private static final String OWN = json("{'key':%s}", "app/a");
    private static final String FOREIGN = json("{'key':%s}", "other/a");

    private Server server;
    private GatewayClient web;
    private String secureEndpoint;
    private String peer;
    private Authority authority;
    private Authority.Issued own;
    private Authority.Issued aliceCertificate;
    private String alice;
    private String root;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        authority = Authority.create(directory, "authority");
        String loopback = "127.0.0.1";
        // If the gateway lent the member's own name to its callers, they would be root.
        own = authority.issue("root", loopback);
        aliceCertificate = authority.issue("alice", loopback);
        secureEndpoint = "https://127.0.0.1:" + Ports.free();
        String plain = "http://127.0.0.1:" + Ports.free();
        server = Server.of(Server.Kind.QUOIN, directory.resolve("data"))
                .embedded()
                .at(Release.INSTALLED)
                .launch(
                        "--listen-client-urls=" + plain + "," + secureEndpoint,
                        "--advertise-client-urls=" + secureEndpoint,
                        "--cert-file=" + own.certificate(),
                        "--key-file=" + own.key(),
                        "--trusted-ca-file=" + authority.certificate(),
                        "--client-cert-auth",
                        "--cors=https://elsewhere.example:443",
                        "--enable-pprof",
                        "--bcrypt-cost=4");
        server.awaitLine("ready to serve client requests");
        web = new GatewayClient(plain);
        web.awaitGateway();
        peer = JsonParser.parseString(web.ok("/v3/cluster/member/list", ""))
                .getAsJsonObject()
                .getAsJsonArray("members")
                .get(0)
                .getAsJsonObject()
                .get("peerURLs")
                .getAsString();
        for (String user : List.of("root", "alice")) {
            web.ok("/v3/auth/user/add", json("{'name':'" + user + "','password':'secret'}"));
            web.ok("/v3/auth/role/add", json("{'name':'" + user + "'}"));
            web.ok("/v3/auth/user/grant", json("{'user':'" + user + "','role':'" + user + "'}"));
        }
        web.ok(
                "/v3/auth/role/grant",
                json("{'name':'alice','perm':{'permType':'READWRITE','key':%s,'range_end':%s}}", "app/", "app0"));
        web.ok("/v3/auth/enable", "");
        alice = login("alice");
        root = login("root");
    }

    @AfterAll
    void stop() throws Exception {
        server.close();
    }

    @Test
    void aTokenGivesItsUsersRightsOnly() throws Exception {
        assertThat(web.post("/v3/kv/put", OWN).body()).contains("user name is empty");
        assertThat(status("/v3/kv/put", OWN, "Authorization", "wrong.1")).isEqualTo(401);
        assertThat(status("/v3/kv/put", OWN, "Authorization", alice)).isEqualTo(200);
        assertThat(status("/v3/kv/put", OWN, "Grpc-Metadata-Token", alice)).isEqualTo(200);
        assertThat(status("/v3/kv/put", FOREIGN, "Authorization", alice)).isEqualTo(403);
        HttpResponse<String> snapshot = web.post("/v3/maintenance/snapshot", "", "Authorization", alice);
        assertThat(snapshot.body())
                .startsWith(json("{'error':{'grpc_code':"))
                .contains("\"http_code\":" + snapshot.statusCode(), "permission denied");
    }

    @Test
    void aWebSocketTakesItsTokenFromTheSubprotocol() throws Exception {
        try (GatewayClient.Socket socket = web.open("/v3/watch", alice)) {
            socket.send("{\"create_request\":" + OWN + "}");
            assertThat(socket.next()).endsWith("\"created\":true}}");
            socket.send("{\"create_request\":" + FOREIGN + "}");
            assertThat(socket.next()).contains("permission denied");
        }
    }

    @Test
    void aCertificateNamesTheCallerUnlessAForeignPageMakesTheRequest() throws Exception {
        assertThat(withCertificate(OWN, "Accept: */*")).startsWith("{\"header\":");
        assertThat(withCertificate(OWN, "Origin: " + secureEndpoint)).startsWith("{\"header\":");
        assertThat(withCertificate(FOREIGN, "Accept: */*")).contains("permission denied");
        assertThat(withCertificate(OWN, "Origin: https://elsewhere.example")).contains("user name is empty");
    }

    @Test
    void aV2ProxyDoesNotLendItsCertificate(@TempDir Path directory) throws Exception {
        try (Server proxy = CommandLines.start(
                Server.Kind.QUOIN,
                directory,
                "--proxy=on",
                "--data-dir=proxy",
                "--listen-client-urls=http://127.0.0.1:PORT",
                "--initial-cluster=m=" + peer,
                "--cert-file=" + own.certificate(),
                "--key-file=" + own.key(),
                "--trusted-ca-file=" + authority.certificate())) {
            proxy.awaitLine("endpoints found");
            GatewayClient proxied = new GatewayClient(proxy.endpoint());
            assertThat(proxied.post("/v3/kv/put", OWN).body()).contains("user name is empty");
            assertThat(proxied.get("/debug/pprof/threads?debug=1").statusCode()).isEqualTo(401);
            proxied.ok("/v3/kv/put", OWN, "Authorization", alice);
        }
    }

    @Test
    void aGrpcProxyDoesNotRotateToACertificateThatNamesAUser(@TempDir Path directory) throws Exception {
        Authority.Issued unnamed = authority.issue("", "proxy");
        try (Server proxy = CommandLines.grpcProxy(
                Server.Kind.QUOIN,
                directory,
                secureEndpoint,
                "--cacert=" + authority.certificate(),
                "--cert=" + unnamed.certificate(),
                "--key=" + unnamed.key())) {
            proxy.awaitLine("started gRPC proxy");
            Files.copy(own.certificate(), unnamed.certificate(), StandardCopyOption.REPLACE_EXISTING);
            Files.copy(own.key(), unnamed.key(), StandardCopyOption.REPLACE_EXISTING);

            // This makes a new connection to the member.
            assertThat(new GatewayClient(proxy.endpoint()).get("/metrics").statusCode())
                    .isEqualTo(200);
            proxy.awaitLine("not using a certificate that has a common name");
        }
    }

    @Test
    void noHeaderCanClaimACertificateName() throws Exception {
        for (String header : List.of("Quoin-Common-Name-Bin", "Grpc-Metadata-Quoin-Common-Name-Bin")) {
            assertThat(web.post("/v3/kv/put", FOREIGN, header, GatewayClient.base64("root"))
                            .body())
                    .contains("user name is empty");
        }
    }

    @Test
    void locksAndElectionsNeedPermissionOnTheirKeys() throws Exception {
        for (String path : List.of("lock/lock", "election/campaign")) {
            assertThat(status("/v3/" + path, json("{'name':%s}", "app/" + path), "Authorization", alice))
                    .isEqualTo(200);
        }
        assertThat(status("/v3/lock/lock", json("{'name':%s}", "other/held"), "Authorization", root))
                .isEqualTo(200);
        for (String path : List.of("lock/lock", "election/campaign", "election/leader", "election/observe")) {
            assertThat(web.post("/v3/" + path, json("{'name':%s}", "other/held"), "Authorization", alice)
                            .body())
                    .as(path)
                    .contains("permission denied");
        }
        String leader = "{\"leader\":" + FOREIGN + "}";
        for (List<String> call : List.of(
                List.of("lock/unlock", FOREIGN),
                List.of("election/proclaim", leader),
                List.of("election/resign", leader))) {
            assertThat(web.post("/v3/" + call.get(0), call.get(1), "Authorization", alice)
                            .body())
                    .as(call.get(0))
                    .contains("permission denied");
        }
    }

    @Test
    void profilesAreForRoot() throws Exception {
        String path = "/debug/pprof/threads?debug=1";
        assertThat(web.get(path).statusCode()).isEqualTo(401);
        assertThat(web.get(path, "Authorization", alice).statusCode()).isEqualTo(403);
        assertThat(web.get(path, "Authorization", root).statusCode()).isEqualTo(200);
    }

    private String login(String user) throws Exception {
        String body = web.ok("/v3/auth/authenticate", json("{'name':'" + user + "','password':'secret'}"));
        return JsonParser.parseString(body).getAsJsonObject().get("token").getAsString();
    }

    private int status(String path, String body, String... headers) throws Exception {
        return web.post(path, body, headers).statusCode();
    }

    private String withCertificate(String put, String header) throws Exception {
        return Program.output(
                "curl",
                "-sS",
                "--cacert",
                authority.certificate(),
                "--cert",
                aliceCertificate.certificate(),
                "--key",
                aliceCertificate.key(),
                "-H",
                header,
                "-d",
                put,
                secureEndpoint + "/v3/kv/put");
    }
}
