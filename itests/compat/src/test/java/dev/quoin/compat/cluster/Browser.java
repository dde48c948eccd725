package dev.quoin.compat.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import dev.quoin.itests.support.Http;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.core.ConditionFactory;

/** Headless Chromium, driven over WebDriver by the {@code chromedriver} on the path. It resolves only names under {@code .test}, to loopback. */
final class Browser implements AutoCloseable {

    static final String ENTER = "\uE007";
    private static final Pattern PORT = Pattern.compile("successfully on port (\\d+)\\.");

    private final Process driver;
    private String url = "";

    Browser(Path directory) throws Exception {
        Path log = directory.resolve("chromedriver.log");
        driver = new ProcessBuilder("chromedriver", "--port=0")
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            Matcher port = patiently().until(() -> PORT.matcher(Files.readString(log)), Matcher::find);
            url = "http://127.0.0.1:" + port.group(1) + "/session";
            Map<String, ?> capabilities = Map.of(
                    "acceptInsecureCerts",
                    true,
                    "goog:loggingPrefs",
                    Map.of("browser", "SEVERE"),
                    "goog:chromeOptions",
                    options(directory));
            JsonElement session = call("", Map.of("capabilities", Map.of("alwaysMatch", capabilities)));
            url += "/" + session.getAsJsonObject().get("sessionId").getAsString();
        } catch (Exception e) {
            close();
            throw e;
        }
    }

    private static Map<String, ?> options(Path directory) {
        List<String> arguments = new ArrayList<>(List.of(
                "--headless",
                "--disable-gpu",
                "--disable-quic",
                "--disable-dev-shm-usage",
                "--no-first-run",
                "--no-proxy-server",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync",
                "--host-resolver-rules=MAP *.test 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
                "--user-data-dir=" + directory.resolve("profile")));
        if ("root".equals(System.getProperty("user.name"))) {
            arguments.add("--no-sandbox");
        }
        return Map.of("args", arguments, "prefs", Map.of("download.default_directory", directory.toString()));
    }

    static ConditionFactory patiently() {
        return await().atMost(Duration.ofSeconds(60))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(50))
                .pollInSameThread();
    }

    void open(String address) throws Exception {
        call("/url", Map.of("url", address));
    }

    JsonElement script(String source, Object... arguments) throws Exception {
        return call("/execute/sync", Map.of("script", source, "args", List.of(arguments)));
    }

    /** The rendered text of the first element that a CSS selector finds; empty if there is none. */
    String text(String selector) throws Exception {
        return script("return document.querySelector(arguments[0])?.innerText ?? ''", selector)
                .getAsString();
    }

    void awaitText(String selector, String... parts) {
        patiently().untilAsserted(() -> assertThat(text(selector)).contains(parts));
    }

    /** Clicks the last button, link or folder with this label: that of a dialog, if one is open. */
    void click(String label) {
        String path = "(//*[self::button or self::a or self::summary][not(@aria-disabled or @hidden)][.='" + label
                + "'])[last()]";
        patiently().ignoreExceptions().until(() -> call(find("xpath", path) + "/click", Map.of()) != null);
    }

    /** Replaces the text of the field with this name. */
    void type(String name, String keys) {
        patiently().ignoreExceptions().untilAsserted(() -> {
            String element = find("css selector", "[name='" + name + "']");
            call(element + "/clear", Map.of());
            call(element + "/value", Map.of("text", keys));
        });
    }

    /** Clicks the first element that a CSS selector finds. */
    void clickOn(String selector) {
        patiently().ignoreExceptions().until(() -> call(find("css selector", selector) + "/click", Map.of()) != null);
    }

    /** Chooses a file in the field with this name. */
    void upload(String name, Path file) throws Exception {
        call(find("css selector", "[name='" + name + "']") + "/value", Map.of("text", file.toString()));
    }

    void back() throws Exception {
        call("/back", Map.of());
    }

    void reload() throws Exception {
        call("/refresh", Map.of());
    }

    void emulate(int width, int height, String colorScheme) throws Exception {
        devTools(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
        devTools(
                "Emulation.setEmulatedMedia",
                Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", colorScheme))));
    }

    /** While offline, every new request fails as if the member did not answer. */
    void offline(boolean offline) throws Exception {
        devTools("Network.enable", Map.of());
        devTools(
                "Network.emulateNetworkConditions",
                Map.of("offline", offline, "latency", 0, "downloadThroughput", -1, "uploadThroughput", -1));
    }

    /** Tells the page that its tab is in the background, or no longer. */
    void hide(boolean hidden) throws Exception {
        script(
                "Object.defineProperty(document, 'hidden', {value: arguments[0], configurable: true});"
                        + " document.dispatchEvent(new Event('visibilitychange'))",
                hidden);
    }

    void awaitNoText(String selector, String... parts) {
        patiently().untilAsserted(() -> assertThat(text(selector)).doesNotContain(parts));
    }

    void screenshot(String name) throws Exception {
        String png = devTools("Page.captureScreenshot", Map.of())
                .getAsJsonObject()
                .get("data")
                .getAsString();
        Path directory = Files.createDirectories(Path.of("target", "screenshots"));
        Files.write(directory.resolve(name + ".png"), Base64.getDecoder().decode(png));
    }

    /** Script errors and policy violations since the last call. */
    List<String> errors() throws Exception {
        return call("/se/log", Map.of("type", "browser")).getAsJsonArray().asList().stream()
                .map(JsonElement::getAsJsonObject)
                .filter(entry -> !entry.get("source").getAsString().equals("network"))
                .map(entry -> entry.get("message").getAsString())
                .toList();
    }

    private JsonElement devTools(String command, Map<String, ?> parameters) throws Exception {
        return call("/goog/cdp/execute", Map.of("cmd", command, "params", parameters));
    }

    private String find(String using, String value) throws Exception {
        JsonElement element = call("/element", Map.of("using", using, "value", value));
        return "/element/"
                + element.getAsJsonObject().asMap().values().iterator().next().getAsString();
    }

    private JsonElement call(String path, Map<String, ?> body) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url + path))
                .timeout(Duration.ofMinutes(2))
                .POST(HttpRequest.BodyPublishers.ofString(new Gson().toJson(body)))
                .build();
        HttpResponse<String> response = Http.CLIENT.send(request, HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() != 200) {
            throw new IOException(path + " " + body + ": " + response.body());
        }
        return JsonParser.parseString(response.body()).getAsJsonObject().get("value");
    }

    @Override
    public void close() {
        List<ProcessHandle> started = driver.descendants().toList();
        started.forEach(ProcessHandle::destroyForcibly);
        driver.destroyForcibly().onExit().join();
    }
}
