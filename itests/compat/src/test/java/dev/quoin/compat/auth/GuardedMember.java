package dev.quoin.compat.auth;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Release;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.tls.TestCertificate;
import java.io.IOException;
import java.math.BigInteger;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** An embedded member with a plain and a TLS port, and root's commands. Each account exists in both v3 and v2. */
final class GuardedMember implements AutoCloseable {
    final String plain = "http://127.0.0.1:" + Ports.free();
    final String secure = "https://127.0.0.1:" + Ports.free();
    final TestCertificate authority = TestCertificate.authority("kept").selfSigned();
    final TestCertificate formerAuthority = TestCertificate.authority("former").selfSigned();
    final Server server;

    /** The certificate, the CAs and the revocation list, as flags that a proxy takes too. */
    final List<String> tlsFlags;

    private final Path directory;
    private String root = "";

    GuardedMember(Path directory, String... flags) throws IOException, GeneralSecurityException {
        this.directory = directory;
        TestCertificate own =
                TestCertificate.named("CN=member").names("127.0.0.1").by(authority);
        tlsFlags = List.of(
                "--cert-file=" + replace("member.pem", own.chainPem()),
                "--key-file=" + replace("member-key.pem", own.keyPem()),
                "--trusted-ca-file=" + replace("ca.pem", authority.chainPem() + formerAuthority.chainPem()),
                "--client-crl-file=" + replace("crl.pem", authority.revocationPem(BigInteger.ONE)));
        server = Server.of(Server.Kind.QUOIN, directory.resolve("data"))
                .alwaysEmbedded()
                .at(Release.INSTALLED)
                .flags(tlsFlags.toArray(String[]::new))
                .flags(flags)
                .launch(
                        "--listen-client-urls=" + plain + "," + secure,
                        "--advertise-client-urls=" + plain,
                        "--client-cert-auth",
                        "--enable-v2",
                        "--bcrypt-cost=4");
        Await.until(
                "the cluster version",
                () -> Http.tryGet(plain + "/version").orElse("").contains("\"etcdcluster\":\"3.4"));
        Await.until("the gateway", () -> post("maintenance/status", "", "").statusCode() == 200);
        Await.until("the v2 API", () -> Http.succeeds(plain + "/v2/keys"));
        v3("auth/user/add", "{'name':'root','password':'secret'}");
        v3("auth/user/grant", "{'user':'root','role':'root'}");
        v2("PUT", "auth/users/root", "{'user':'root','password':'secret'}");
    }

    void enableAuthentication() throws IOException {
        v3("auth/enable", "");
        root = logIn("root");
        v2("PUT", "auth/enable", "");
    }

    void disableAuthentication() throws IOException {
        v3("auth/disable", "");
        root = "";
        v2("DELETE", "auth/enable", "");
    }

    /** Adds a user, and a role of the same name that may read and write the keys below each {@code NAME/}. */
    void addUser(String user, String... names) throws IOException {
        v3("auth/user/add", "{'name':'" + user + "','password':'secret'}");
        v2("PUT", "auth/users/" + user, "{'user':'" + user + "','password':'secret'}");
        addRole(user, user, names);
    }

    void addRole(String user, String role, String... names) throws IOException {
        v3("auth/role/add", "{'name':'" + role + "'}");
        v2("PUT", "auth/roles/" + role, "{'role':'" + role + "'}");
        for (String name : names) {
            v3("auth/role/grant", "{'name':'" + role + "','perm':{'permType':'READWRITE'," + range(name) + "}}");
            v2("PUT", "auth/roles/" + role, "{'role':'" + role + "','grant':" + v2Read(name) + "}");
        }
        v3("auth/user/grant", "{'user':'" + user + "','role':'" + role + "'}");
        v2("PUT", "auth/users/" + user, "{'user':'" + user + "','grant':['" + role + "']}");
    }

    void revokePermission(String role, String name) throws IOException {
        v3("auth/role/revoke", "{'role':'" + role + "'," + range(name) + "}");
        v2("PUT", "auth/roles/" + role, "{'role':'" + role + "','revoke':" + v2Read(name) + "}");
    }

    static String range(String name) {
        return "'key':'" + Visitor.base64(name + "/") + "','range_end':'" + Visitor.base64(name + "0") + "'";
    }

    private static String v2Read(String name) {
        return "{'kv':{'read':['/" + name + "/*']}}";
    }

    /** Sets {@code NAME/key}. */
    void put(String name, String value) throws IOException {
        v3("kv/put", "{'key':'" + Visitor.base64(name + "/key") + "','value':'" + Visitor.base64(value) + "'}");
        v2("PUT", "keys/" + name + "/key?value=" + value, "");
    }

    String logIn(String user) throws IOException {
        HttpResponse<String> login = post("auth/authenticate", "{'name':'" + user + "','password':'secret'}", "");
        return JsonParser.parseString(login.body())
                .getAsJsonObject()
                .get("token")
                .getAsString();
    }

    /** Gives root a new token, which a JWT needs for keys after each change of rights. */
    void renewRoot() throws IOException {
        root = logIn("root");
    }

    /** Sends JSON with single quotes as root. */
    String v3(String path, String body) throws IOException {
        HttpResponse<String> response = post(path, body, root);
        assertThat(response.statusCode()).as(response::body).isEqualTo(200);
        return response.body();
    }

    HttpResponse<String> post(String path, String body, String token) throws IOException {
        String[] headers = token.isEmpty() ? new String[0] : new String[] {"Authorization", token};
        return Http.send("POST", plain + "/v3/" + path, body.replace('\'', '"'), headers);
    }

    void v2(String method, String path, String body) throws IOException {
        HttpResponse<String> response = Http.send(
                method, plain + "/v2/" + path, body.replace('\'', '"'), "Authorization", Visitor.basic("root"));
        assertThat(response.statusCode()).as(response::body).isBetween(200, 204);
    }

    /** For a client with a certificate, which trusts the member. */
    SSLContext context(TestCertificate client) throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setKeyEntry("own", client.keys().getPrivate(), new char[0], new Certificate[] {client.certificate()});
        store.setCertificateEntry("authority", authority.certificate());
        KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
        keys.init(store, new char[0]);
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        return context;
    }

    Path replace(String file, String text) throws IOException {
        Path written = Files.writeString(directory.resolve("new"), text);
        return Files.move(written, directory.resolve(file), StandardCopyOption.ATOMIC_MOVE);
    }

    @Override
    public void close() {
        server.close();
    }
}
