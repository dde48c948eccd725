package dev.quoin.compat.session;

import dev.quoin.itests.support.Http;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** HTTP/1.1 requests and what is to be compared of their answers. */
final class HttpSteps {

    private static final Set<String> LEFT_OUT = Set.of("date", "content-length", "transfer-encoding", "connection");

    private final String endpoint;

    HttpSteps(String endpoint) {
        this.endpoint = endpoint;
    }

    /** Asks for {@code METHOD PATH}, followed by headers in lines of their own; status, headers and body. */
    String ask(String text) throws IOException, InterruptedException {
        List<String> lines = text.lines().toList();
        String[] first = lines.get(0).split(" ", 3);
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(endpoint + first[1]));
        String body = first.length == 3 ? first[2] : "";
        request.method(
                first[0],
                body.isEmpty() ? HttpRequest.BodyPublishers.noBody() : HttpRequest.BodyPublishers.ofString(body));
        for (String header : lines.subList(1, lines.size())) {
            String[] parts = header.split(": ", 2);
            request.header(parts[0], parts[1]);
        }
        HttpResponse<String> response = Http.CLIENT.send(request.build(), HttpResponse.BodyHandlers.ofString());
        String headers = response.headers().map().entrySet().stream()
                .filter(header -> !LEFT_OUT.contains(header.getKey().toLowerCase(Locale.ROOT)))
                .map(header -> header.getKey().toLowerCase(Locale.ROOT) + ": " + String.join(", ", header.getValue()))
                .sorted()
                .collect(Collectors.joining("\n"));
        String page = first[1].equals("/metrics") ? "(metrics)" : Normal.text(response.body());
        return response.statusCode() + "\n" + headers + "\n\n" + (first[1].startsWith("/v3/") ? compact(page) : page);
    }

    /**
     * Posts {@code PATH BODY} to the JSON gateway, with headers in further lines. Not through {@link HttpClient}, which fails
     * on the trailers of etcd 3.4.
     */
    String post(String text) throws IOException {
        List<String> lines = text.lines().toList();
        String[] first = lines.get(0).split(" ", 2);
        HttpURLConnection connection =
                (HttpURLConnection) URI.create(endpoint + first[0]).toURL().openConnection();
        for (String header : lines.subList(1, lines.size())) {
            String[] parts = header.split(": ", 2);
            connection.addRequestProperty(parts[0], parts[1]);
        }
        connection.setDoOutput(true);
        connection.getOutputStream().write((first.length == 2 ? first[1] : "").getBytes(StandardCharsets.UTF_8));
        int status = connection.getResponseCode();
        try (InputStream in = status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
            String body = compact(new String(in.readAllBytes(), StandardCharsets.UTF_8));
            return status + " " + connection.getContentType() + "\n" + Normal.text(body);
        }
    }

    /** Go's protojson varies its white space from build to build, on purpose. */
    private static String compact(String json) {
        return json.replaceAll(", (?=[\"{])", ",").replace('\u00a0', ' ');
    }

    /** Names and types of the metrics that begin with a prefix. */
    String metrics(String prefix) throws IOException, InterruptedException {
        return Http.get(endpoint + "/metrics")
                .lines()
                .filter(line -> line.startsWith("# TYPE " + prefix))
                .map(line -> line.substring("# TYPE ".length()))
                .collect(Collectors.toCollection(TreeSet::new))
                .stream()
                .collect(Collectors.joining("\n"));
    }
}
