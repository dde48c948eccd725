package dev.quoin.ctl.training;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Base64;
import java.util.SplittableRandom;

/** One client of the JSON gateway and of the v2 API. It takes any answer, since a distribution may lack either. */
final class HttpRequests implements Visitor {
    private static final int KEYS = 40;

    private final HttpClient http;
    private final String url;
    private final int number;
    private final SplittableRandom random;

    HttpRequests(HttpClient http, String url, int number) {
        this.http = http;
        this.url = url;
        this.number = number;
        random = new SplittableRandom(number);
    }

    @Override
    public void visit() throws IOException, InterruptedException {
        String directory = "/http/" + number;
        String key = directory + "/" + random.nextInt(KEYS);
        String value = Visitor.value(random);
        String named = "{\"key\":\"" + base64(key) + "\"";
        send(request("POST", "/v3/kv/put", named + ",\"value\":\"" + base64(value) + "\"}"));
        send(request("POST", "/v3/kv/range", named + "}"));
        v2("PUT", key, "value=" + value);
        v2("GET", key, "");
        switch (random.nextInt(8)) {
            case 0, 1 -> v2("POST", "/queue", "value=" + value);
            case 2, 3 -> awaitChange(key);
            case 4 -> v2("PUT", key, "value=new&ttl=600&prevExist=true");
            case 5 -> v2("GET", directory + "?recursive=true&quorum=true", "");
            case 6 -> v2("DELETE", key, "");
            default -> send(request("GET", "/health", ""));
        }
    }

    /** A member sends the headers as soon as the client waits. */
    private void awaitChange(String key) throws IOException, InterruptedException {
        HttpRequest wait = request("GET", "/v2/keys" + key + "?wait=true", "").build();
        try (var event =
                http.send(wait, HttpResponse.BodyHandlers.ofInputStream()).body()) {
            v2("PUT", key, "value=changed");
            event.readAllBytes();
        }
    }

    private void v2(String method, String key, String form) throws IOException, InterruptedException {
        send(request(method, "/v2/keys" + key, form).header("Content-Type", "application/x-www-form-urlencoded"));
    }

    private HttpRequest.Builder request(String method, String path, String body) {
        return HttpRequest.newBuilder(URI.create(url + path)).method(method, HttpRequest.BodyPublishers.ofString(body));
    }

    private void send(HttpRequest.Builder request) throws IOException, InterruptedException {
        http.send(request.build(), HttpResponse.BodyHandlers.discarding());
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
    }
}
