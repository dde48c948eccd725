package dev.quoin.compat.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.tls.TestCertificate;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.core.ConditionFactory;

/** Headless Chromium, driven over WebDriver by the {@code chromedriver} on the path. It resolves only names under {@code .test}, to loopback. */
final class Browser implements AutoCloseable {

    static final String ENTER = "\uE007";
    private static final String HOME = "home";
    private static final Pattern PORT = Pattern.compile("successfully on port (\\d+)\\.");

    private final Process driver;
    private String url = "";

    Browser(Path directory) throws Exception {
        Path log = directory.resolve("chromedriver.log");
        ProcessBuilder command = new ProcessBuilder("chromedriver", "--port=0")
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        // Chromium looks for client certificates below the home directory.
        command.environment()
                .put("HOME", Files.createDirectories(directory.resolve(HOME)).toString());
        driver = command.start();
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
        Map<String, ?> anyCertificate =
                Map.of("https://127.0.0.1:*,*", Map.of("setting", Map.of("filters", List.of(Map.of()))));
        Map<String, ?> preferences = Map.of(
                "download.default_directory",
                directory.toString(),
                "profile",
                Map.of("content_settings", Map.of("exceptions", Map.of("auto_select_certificate", anyCertificate))));
        return Map.of("args", arguments, "prefs", preferences);
    }

    /** Gives a certificate to the browser that is later started in a directory. It needs the tools of NSS. */
    static void installCertificate(Path directory, TestCertificate certificate) throws Exception {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        char[] password = "secret".toCharArray();
        store.setKeyEntry(
                "user",
                certificate.keys().getPrivate(),
                password,
                certificate.chain().toArray(Certificate[]::new));
        Path file = directory.resolve("user.p12");
        try (OutputStream out = Files.newOutputStream(file)) {
            store.store(out, password);
        }
        String database =
                "sql:" + Files.createDirectories(directory.resolve(HOME).resolve(".pki/nssdb"));
        Program.output("certutil", "-N", "--empty-password", "-d", database);
        Program.output("pk12util", "-i", file, "-W", "secret", "-d", database);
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

    /** The handle of the window that the other methods act on. */
    String window() throws Exception {
        return call("GET", "/window", Map.of()).getAsString();
    }

    void switchTo(String window) throws Exception {
        call("/window", Map.of("handle", window));
    }

    /** Opens a window from this one, which gives it a copy of its session storage, and switches to it. */
    String openWindow(String address) throws Exception {
        List<JsonElement> before =
                call("GET", "/window/handles", Map.of()).getAsJsonArray().asList();
        script("window.open(arguments[0], '_blank', 'popup,width=1100,height=800')", address);
        String opened = patiently()
                .until(
                        () -> call("GET", "/window/handles", Map.of()).getAsJsonArray().asList().stream()
                                .filter(handle -> !before.contains(handle))
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow()
                .getAsString();
        switchTo(opened);
        return opened;
    }

    /** Closes all windows but one, and switches to that. */
    void closeWindowsBut(String window) throws Exception {
        for (JsonElement handle : call("GET", "/window/handles", Map.of()).getAsJsonArray()) {
            if (!handle.getAsString().equals(window)) {
                switchTo(handle.getAsString());
                call("DELETE", "/window", Map.of());
            }
        }
        switchTo(window);
    }

    /** The text in the field with this name. */
    String value(String name) throws Exception {
        return script("return document.getElementsByName(arguments[0])[0].value", name)
                .getAsString();
    }

    /** All of the page's markup, also what is not visible. */
    String markup() throws Exception {
        return script("return document.documentElement.outerHTML").getAsString();
    }

    /** Fills in the console's login dialog. */
    void logIn(String name, String password) {
        type("user", name);
        type("password", password + ENTER);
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
        return call("POST", path, body);
    }

    private JsonElement call(String method, String path, Map<String, ?> body) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url + path))
                .timeout(Duration.ofMinutes(2))
                .method(
                        method,
                        HttpRequest.BodyPublishers.ofString(method.equals("POST") ? new Gson().toJson(body) : ""))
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
