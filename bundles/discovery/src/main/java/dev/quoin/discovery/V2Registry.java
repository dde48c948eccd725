package dev.quoin.discovery;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import dev.quoin.api.discovery.DiscoveryException;
import dev.quoin.common.http.OutboundHttp;
import dev.quoin.common.http.OutboundResponse;
import dev.quoin.gocompat.net.Address;
import dev.quoin.gocompat.net.ProxyRules;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A directory of the v2 keys API, given by its URL. */
final class V2Registry implements Registry {
    /** Also ends a long poll, after which the directory is listed again. */
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(10);

    /** Request Timeout and Too Many Requests. */
    private static final Set<Integer> TRY_AGAIN = Set.of(408, 429);

    /** Neither it nor a cause quotes the URL, whose path is the cluster's token. */
    private static final String INVALID_URL = "discovery: invalid URL in --discovery; give http[s]://HOST[:PORT]/TOKEN";

    private static final Duration POLL_MIN = Duration.ofSeconds(1);
    private static final int BODY_BYTES_MAX = 4 << 20;
    private static final int REDIRECTS_MAX = 10;
    private static final int KEY_NOT_FOUND = 100;
    private static final int NODE_EXISTS = 105;
    private static final int INDEX_CLEARED = 401;

    private record Response(JsonObject body, long index) {
        int errorCode() {
            return body.has("errorCode") ? body.get("errorCode").getAsInt() : 0;
        }

        JsonObject node() throws DiscoveryException {
            if (errorCode() != 0) {
                throw new DiscoveryException(
                        "discovery: the service refused the request: " + body + "; check the URL in --discovery");
            }
            if (!(body.get("node") instanceof JsonObject node)) {
                throw badEndpoint();
            }
            return node;
        }
    }

    private final String directory;
    private final OutboundHttp http;

    private V2Registry(String directory, ProxyRules proxies) {
        this.directory = directory;
        this.http = new OutboundHttp(System.getenv(), IDLE_TIMEOUT).withProxies(proxies);
    }

    /** Without {@code proxy}, the variables of the environment name one. */
    static V2Registry open(String url, String proxy) throws DiscoveryException {
        Address service = parse(url, INVALID_URL);
        String base = service + url.strip().replaceFirst("^[^/]*//[^/?#]*", "").replaceFirst("/*([?#].*)?$", "");
        try {
            return new V2Registry(
                    new URI(base).toString(),
                    proxy.isEmpty() ? new ProxyRules(System.getenv()) : ProxyRules.always("--discovery-proxy", proxy));
        } catch (URISyntaxException e) {
            throw new DiscoveryException(INVALID_URL);
        } catch (IOException e) {
            throw new DiscoveryException("invalid proxy address: " + e.getMessage(), e);
        }
    }

    private static Address parse(String text, String error) throws DiscoveryException {
        try {
            Address address = Address.parse(text, "");
            if (address.isSocketFile()) {
                throw new DiscoveryException(error);
            }
            return address;
        } catch (URISyntaxException e) {
            throw new DiscoveryException(error);
        }
    }

    private static DiscoveryException badEndpoint() {
        return new DiscoveryException("discovery: bad discovery endpoint");
    }

    @Override
    public Optional<String> size() throws IOException, DiscoveryException {
        Response answer = send("/_config/size", null);
        return answer.errorCode() == KEY_NOT_FOUND ? Optional.empty() : Optional.of(text(answer.node(), "value"));
    }

    @Override
    public Listing list() throws IOException, DiscoveryException {
        Response answer = send("", null);
        JsonArray nodes = answer.node().get("nodes") instanceof JsonArray array ? array : new JsonArray();
        List<Entry> entries = nodes.asList().stream()
                .filter(JsonElement::isJsonObject)
                .map(JsonElement::getAsJsonObject)
                .filter(node -> text(node, "createdIndex").matches("\\d{1,18}"))
                .sorted(Comparator.comparingLong(
                        node -> node.get("createdIndex").getAsLong()))
                .map(node -> new Entry(text(node, "key").replaceAll(".*/", ""), text(node, "value")))
                .filter(entry -> !entry.id().equals("_config"))
                .toList();
        return new Listing(entries, answer.index());
    }

    @Override
    public boolean register(Entry entry) throws IOException, DiscoveryException {
        Response answer =
                send("/" + entry.id() + "?prevExist=false", "value=" + URLEncoder.encode(entry.urls(), UTF_8));
        return answer.errorCode() != NODE_EXISTS && answer.node().has("key");
    }

    @Override
    public void awaitChange(Listing since) throws IOException, DiscoveryException, InterruptedException {
        String from = since.position() > 0 ? "&waitIndex=" + (since.position() + 1) : "";
        long begun = System.nanoTime();
        try {
            Response answer = send("?recursive=true&wait=true" + from, null);
            if (answer.errorCode() != 0 && answer.errorCode() != INDEX_CLEARED) {
                answer.node();
            }
        } catch (SocketTimeoutException | EOFException quiet) {
            // The caller lists the directory again, but not in a tight loop if a proxy cuts every long poll.
            TimeUnit.NANOSECONDS.sleep(POLL_MIN.toNanos() - (System.nanoTime() - begun));
        }
    }

    private static String text(JsonObject node, String field) {
        return node.get(field) instanceof JsonPrimitive value ? value.getAsString() : "";
    }

    /** A GET, or with a form a PUT. */
    private Response send(String path, @Nullable String form) throws IOException, DiscoveryException {
        URI url = URI.create(directory + path);
        byte[] body = form == null ? new byte[0] : form.getBytes(UTF_8);
        Map<String, List<String>> headers =
                form == null ? Map.of() : Map.of("Content-Type", List.of("application/x-www-form-urlencoded"));
        for (int redirects = 0; redirects <= REDIRECTS_MAX; redirects++) {
            try (OutboundResponse response = http.send(
                    form == null ? "GET" : "PUT",
                    url.toString(),
                    headers,
                    new ByteArrayInputStream(body),
                    body.length)) {
                if (response.status() / 100 != 3 || response.header("Location").isEmpty()) {
                    return read(response);
                }
                url = url.resolve(response.header("Location"));
                parse(url.toString(), "discovery: bad discovery endpoint");
            }
        }
        throw badEndpoint();
    }

    private static Response read(OutboundResponse response) throws IOException, DiscoveryException {
        int status = response.status();
        if (status >= 500 || TRY_AGAIN.contains(status)) {
            throw new IOException("the discovery service answered with status " + status);
        }
        try {
            byte[] body = response.body().readNBytes(BODY_BYTES_MAX);
            String index = response.header("X-Etcd-Index");
            if (body.length == 0 && status == HttpURLConnection.HTTP_OK) {
                throw new EOFException("the discovery service sent an empty response");
            }
            return new Response(
                    JsonParser.parseString(new String(body, UTF_8)).getAsJsonObject(),
                    index.matches("\\d{1,18}") ? Long.parseLong(index) : 0);
        } catch (JsonParseException | IllegalStateException e) {
            throw badEndpoint();
        }
    }

    @Override
    public void close() {}
}
