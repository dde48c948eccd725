package dev.quoin.compat.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.client.Client;
import dev.quoin.client.ClientBuilder;
import dev.quoin.client.ClientTls;
import dev.quoin.compat.Credentials;
import dev.quoin.itests.support.Http;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.util.Base64;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** One user's connections to one URL. The empty user is anonymous. */
final class Visitor implements AutoCloseable {
    static final String PASSWORD = "secret";

    final String url;
    final String token;
    final HttpClient http;

    /** Logs in by itself. */
    final Client client;

    private final String user;

    Visitor(String url, String user, String token, @Nullable SSLContext tls) {
        this.url = url;
        this.user = user;
        this.token = token;
        ClientBuilder builder = Client.builder().endpoints(url);
        if (!user.isEmpty()) {
            builder.credentials(user, PASSWORD).token(token);
        }
        this.client = (tls == null ? builder : builder.tls(ClientTls.of(tls))).build();
        this.http = tls == null
                ? Http.CLIENT
                : HttpClient.newBuilder().sslContext(tls).build();
    }

    /** The connection of {@link #client}, for plain stubs. */
    Channel channel() {
        return ClientInterceptors.intercept(client.channel(), new Credentials(token));
    }

    HttpRequest v3(String path, String body) {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(url + path)).POST(HttpRequest.BodyPublishers.ofString(body));
        return (token.isEmpty() ? request : request.header("Authorization", token)).build();
    }

    HttpRequest v2(String target) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url + target));
        return (user.isEmpty() ? request : request.header("Authorization", basic(user))).build();
    }

    static String basic(String user) {
        return "Basic " + base64(user + ":" + PASSWORD);
    }

    static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
    }

    @Override
    public void close() {
        client.close();
    }
}
