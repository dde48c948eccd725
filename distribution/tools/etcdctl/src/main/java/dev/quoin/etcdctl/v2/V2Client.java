package dev.quoin.etcdctl.v2;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import dev.quoin.etcdctl.cli.Arguments;
import dev.quoin.etcdctl.cli.Endpoints;
import dev.quoin.etcdctl.cli.Exit;
import dev.quoin.etcdctl.cli.GoText;
import dev.quoin.etcdctl.cli.Http;
import dev.quoin.etcdctl.cli.Option;
import dev.quoin.etcdctl.cli.Terminal;
import dev.quoin.etcdctl.cli.Utf8;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/** What one v2 command works with: its arguments, and requests to the first endpoint that answers. */
final class V2Client {
    static final int SERVER_ERROR = 4;

    static final List<Option> OPTIONS = List.of(
            Option.value(
                    "endpoints", "", "Client URLs, separated by commas; by default ports 2379 and 4001 of 127.0.0.1."),
            Option.value("endpoint", "", "An older name of --endpoints."),
            Option.value("peers,C", "", "An older name of --endpoints."),
            Option.flag("no-sync", "Use the given endpoints, not the members' client URLs."),
            Option.value("output,o", "simple", "Output format: simple, extended or json."),
            Option.flag("debug", "Print each request as a curl command."),
            Option.value("discovery-srv,D", "", "Domain whose SRV records name the endpoints."),
            Option.value(
                    "discovery-srv-name", "", "Suffix added to the SRV service name that --discovery-srv looks up."),
            Option.flag("insecure-discovery", "Accept SRV records of plain-text endpoints."),
            Option.value("cert-file", "", "Client certificate file."),
            Option.value("key-file", "", "Private key file for the client certificate."),
            Option.value("ca-file", "", "File of the certificate authorities to trust."),
            Option.value(
                    "username,u",
                    "",
                    "User to log in as: NAME or NAME:PASSWORD. Prompts for the password if none is given."),
            Option.value("timeout", "2s", "Time to wait for one endpoint to answer."),
            Option.value("total-timeout", "5s", "Timeout for the whole command; does not apply to watches."));

    private static final String UNAVAILABLE = " client: etcd cluster is unavailable or misconfigured";
    private static final int REDIRECTS_MAX = 10;

    final Arguments arguments;
    final Terminal terminal;

    private List<String> endpoints = List.of();
    private @Nullable Http http;

    V2Client(Arguments arguments, Terminal terminal) {
        this.arguments = arguments;
        this.terminal = terminal;
    }

    /** The first of these options that has a value, each from the command line or else from its variable. */
    private String setting(String... names) {
        for (String name : names) {
            String value = arguments.has(name)
                    ? arguments.text(name)
                    : terminal.variable(
                            "ETCDCTL_" + name.toUpperCase(Locale.ROOT).replace('-', '_'));
            if (!value.isEmpty()) {
                return value;
            }
        }
        return "";
    }

    boolean wouldPrompt() {
        return !setting("username").isEmpty() && !setting("username").contains(":");
    }

    private @Nullable Path file(String name) {
        return setting(name).isEmpty() ? null : Path.of(setting(name));
    }

    /** Connects at the first call. With {@code sync}, the members' client URLs replace the given endpoints. */
    Http connect(boolean sync) {
        if (http != null) {
            return http;
        }
        String urls = setting("endpoints", "endpoint", "peers");
        endpoints = setting("discovery-srv").isEmpty()
                ? Stream.of((urls.isEmpty() ? "http://127.0.0.1:2379,http://127.0.0.1:4001" : urls).split(",", -1))
                        .map(String::strip)
                        .map(Endpoints::withoutUser)
                        .map(url -> (url.contains("://") ? url : "http://" + url).replaceFirst("/$", ""))
                        .toList()
                : Endpoints.discover(
                        setting("discovery-srv"),
                        setting("discovery-srv-name"),
                        !setting("insecure-discovery").matches("|false"),
                        terminal);
        String user = setting("username");
        Http made = new Http(
                setting("ca-file", "cert-file").isEmpty()
                        ? null
                        : Endpoints.tls(file("ca-file"), file("cert-file"), file("key-file"), false, Exit.ERROR),
                arguments.duration("timeout"),
                wouldPrompt() ? user + ":" + terminal.password("Password: ") : user);
        http = made;
        if (sync && !arguments.on("no-sync")) {
            Http.Response members = send(made, "GET", "/v2/members", "", "", Exit.BAD_CONNECTION);
            if (members.status() == 200) {
                endpoints = objects(parse(members), "members").stream()
                        .flatMap(member -> strings(member, "clientURLs").stream())
                        .toList();
            }
            if (endpoints.isEmpty()) {
                throw Exit.error(SERVER_ERROR, " etcd cluster has no published client endpoints; try --no-sync");
            }
        }
        return made;
    }

    /** A request to {@code /v2/keys}; a form is its body. */
    Http.Response keys(String method, String pathAndQuery, @Nullable String form, boolean waits) {
        Http connected = connect(true);
        return send(
                waits ? new Http(connected.tls(), Duration.ZERO, connected.credentials()) : connected,
                method,
                "/v2/keys" + pathAndQuery,
                form == null ? "" : "application/x-www-form-urlencoded",
                form == null ? "" : form,
                SERVER_ERROR);
    }

    /** A request to the members or auth API; any status but 2xx ends the command with the server's message. */
    JsonObject call(String method, String path, @Nullable Object body) {
        Http.Response response = send(
                connect(true),
                method,
                "/v2" + path,
                body == null ? "" : "application/json",
                body == null ? "" : GoText.json(body),
                Exit.ERROR);
        JsonObject json = parse(response);
        if (response.status() / 100 != 2) {
            throw Exit.plain(
                    Exit.ERROR,
                    json.has("message") ? string(json, "message") : "unexpected status code " + response.status());
        }
        return json;
    }

    private Http.Response send(Http by, String method, String path, String contentType, String body, int code) {
        List<String> errors = new ArrayList<>();
        long total = arguments.duration("total-timeout").toNanos();
        long start = System.nanoTime();
        for (String endpoint : endpoints) {
            if (arguments.on("debug")) {
                terminal.warn("cURL Command: curl -X " + method + " " + endpoint + path
                        + (contentType.endsWith("urlencoded") ? " -d " + GoText.quote(body) : ""));
            }
            try {
                Http.Response response = by.send(method, endpoint + path, contentType, body);
                for (int i = 0; i < REDIRECTS_MAX && response.status() / 100 == 3 && response.location() != null; i++) {
                    response = by.send(
                            method,
                            URI.create(endpoint).resolve(response.location()).toString(),
                            contentType,
                            body);
                }
                if (response.status() < 500) {
                    return response;
                }
                errors.add("client: etcd member " + endpoint + " has no leader or failed with status "
                        + response.status());
            } catch (ConnectException e) {
                errors.add(
                        endpoint.startsWith("unix")
                                ? "dial unix " + endpoint.replaceFirst(".*://", "") + ": " + e.getMessage()
                                : "dial tcp " + endpoint.replaceFirst(".*://", "") + ": connect: connection refused");
                continue;
            } catch (UnknownHostException e) {
                errors.add("dial tcp: lookup " + e.getMessage() + ": no such host");
                continue;
            } catch (IOException e) {
                errors.add(endpoint + ": " + e.getMessage());
                if (e instanceof SSLHandshakeException) {
                    continue;
                }
            }
            // A write that may have been applied is not sent to another member.
            if (!method.equals("GET") || (total > 0 && System.nanoTime() - start > total)) {
                break;
            }
        }
        String details = IntStream.range(0, errors.size())
                .mapToObj(i -> "\nerror #" + i + ": " + errors.get(i))
                .collect(Collectors.joining());
        throw Exit.error(code, UNAVAILABLE + details)
                .withHint("check --endpoints, and the TLS options for an https port");
    }

    static JsonObject parse(Http.Response response) {
        try {
            return response.body().isBlank()
                    ? new JsonObject()
                    : JsonParser.parseString(response.body()).getAsJsonObject();
        } catch (JsonParseException | IllegalStateException e) {
            throw Exit.error(
                            SERVER_ERROR,
                            " client: response is invalid json. The endpoint is probably not valid etcd cluster endpoint")
                    .withHint("the server needs --enable-v2; for the v3 API set ETCDCTL_API=3");
        }
    }

    static String string(JsonObject json, String name) {
        return json.get(name) instanceof JsonPrimitive value ? value.getAsString() : "";
    }

    static List<JsonObject> objects(JsonObject json, String name) {
        return elements(json, name).stream().map(JsonElement::getAsJsonObject).toList();
    }

    static List<String> strings(JsonObject json, String name) {
        return elements(json, name).stream().map(JsonElement::getAsString).toList();
    }

    static List<JsonElement> elements(JsonObject json, String name) {
        return json.get(name) instanceof JsonArray array ? array.asList() : List.of();
    }

    /** Percent-encodes all but letters, digits and slashes. */
    static String escape(String text) {
        StringBuilder out = new StringBuilder();
        for (byte b : Utf8.bytes(text).toByteArray()) {
            if (b > 0 && (Character.isLetterOrDigit(b) || "/-_.".indexOf(b) >= 0)) {
                out.append((char) b);
            } else {
                out.append('%').append(HexFormat.of().withUpperCase().toHexDigits(b));
            }
        }
        return out.toString();
    }
}
