package dev.quoin.ctl.limit;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import com.google.gson.JsonParseException;
import dev.quoin.client.Client;
import dev.quoin.client.ClientTls;
import dev.quoin.ctl.ClusterOptions;
import dev.quoin.ctl.CommandException;
import dev.quoin.ctl.Commands;
import dev.quoin.etcdctl.cli.ConnectionOptions.Credentials;
import dev.quoin.rpc.etcdserverpb.AuthenticateRequest;
import dev.quoin.rpc.grpc.etcdserverpb.AuthGrpc;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import javax.net.ssl.HttpsURLConnection;
import org.jspecify.annotations.Nullable;

/** What {@code /quoin/limits} says on each of a command's endpoints. Of several members, the highest use counts. */
final class LimitPages {
    private static final int TIMEOUT_MILLIS = 5_000;
    private static final int PAGE_BYTES_MAX = 16 << 20;

    /** @param prefix in base64 */
    record PrefixUse(String prefix, long keys, long bytes) {
        PrefixUse max(PrefixUse other) {
            return new PrefixUse(prefix, Math.max(keys, other.keys), Math.max(bytes, other.bytes));
        }
    }

    record UserUse(String user, double requestsPerSecond, long watchers) {
        UserUse max(UserUse other) {
            return new UserUse(
                    user, Math.max(requestsPerSecond, other.requestsPerSecond), Math.max(watchers, other.watchers));
        }
    }

    record Page(
            @Nullable List<PrefixUse> prefixes, @Nullable List<UserUse> use) {}

    final Map<String, PrefixUse> prefixes = new HashMap<>();
    final Map<String, UserUse> users = new HashMap<>();

    /** A warning for each endpoint that enforces no limits. */
    final List<String> unenforced = new ArrayList<>();

    /** A warning for each endpoint whose page cannot be read. */
    final List<String> unread = new ArrayList<>();

    static LimitPages read(Client client, ClusterOptions cluster) throws CommandException {
        LimitPages pages = new LimitPages();
        String token = token(client, cluster.credentials());
        ClientTls tls = cluster.tls();
        for (String endpoint : client.endpoints()) {
            try {
                pages.read(endpoint, tls, token);
            } catch (IOException | IllegalArgumentException | JsonParseException e) {
                pages.unread.add("cannot read the use from " + endpoint + ": " + Commands.message(e));
            }
        }
        return pages;
    }

    /** Empty without credentials, or if the login fails, as it does while authentication is disabled. */
    private static String token(Client client, Credentials credentials) {
        if (credentials.user().isEmpty()) {
            return credentials.token();
        }
        AuthenticateRequest login = AuthenticateRequest.newBuilder()
                .setName(credentials.user())
                .setPassword(credentials.password())
                .build();
        return client.call(AuthGrpc.getAuthenticateMethod(), login)
                .handle((response, failure) -> failure == null ? response.getToken() : "")
                .join();
    }

    private void read(String endpoint, @Nullable ClientTls tls, String token) throws IOException {
        String url = endpoint.contains("://") ? endpoint : (tls == null ? "http://" : "https://") + endpoint;
        if (!url.startsWith("http")) {
            throw new IOException("it is not a TCP address");
        }
        HttpURLConnection connection = (HttpURLConnection)
                URI.create(url).resolve("/quoin/limits").toURL().openConnection(Proxy.NO_PROXY);
        if (tls != null && connection instanceof HttpsURLConnection secure) {
            secure.setSSLSocketFactory(tls.sslContext().getSocketFactory());
        }
        connection.setConnectTimeout(TIMEOUT_MILLIS);
        connection.setReadTimeout(TIMEOUT_MILLIS);
        connection.setInstanceFollowRedirects(false);
        if (!token.isEmpty()) {
            connection.setRequestProperty("Authorization", token);
        }
        try {
            take(endpoint, connection);
        } finally {
            connection.disconnect();
        }
    }

    private void take(String endpoint, HttpURLConnection connection) throws IOException {
        int status = connection.getResponseCode();
        String body;
        try (InputStream in =
                status == HttpURLConnection.HTTP_OK ? connection.getInputStream() : connection.getErrorStream()) {
            body = in == null ? "" : new String(in.readNBytes(PAGE_BYTES_MAX), UTF_8);
        }
        if (status == HttpURLConnection.HTTP_NOT_FOUND) {
            unenforced.add(endpoint + " enforces no limits itself: it does not have the feature limits");
        } else if (status == HttpURLConnection.HTTP_UNAVAILABLE && body.contains("limits is not running")) {
            unenforced.add(endpoint + " enforces no limits: its bundle limits is stopped");
        } else if (status != HttpURLConnection.HTTP_OK || body.isBlank()) {
            throw new IOException("status " + status);
        } else {
            Page page = new Gson().fromJson(body, Page.class);
            Objects.requireNonNullElse(page.prefixes, List.<PrefixUse>of())
                    .forEach(use -> prefixes.merge(use.prefix, use, PrefixUse::max));
            Objects.requireNonNullElse(page.use, List.<UserUse>of())
                    .forEach(use -> users.merge(use.user, use, UserUse::max));
        }
    }
}
