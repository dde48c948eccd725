package dev.quoin.compat.cluster;

import static dev.quoin.compat.cluster.Browser.ENTER;
import static dev.quoin.compat.cluster.Browser.patiently;
import static dev.quoin.compat.cluster.ConsoleData.base64;
import static dev.quoin.itests.support.Server.Kind.QUOIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.OwnProviders;
import dev.quoin.itests.support.Release;
import dev.quoin.itests.support.Server;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** The web console in Chromium, on a cluster of three with authentication. Screenshots go to {@code target/screenshots}. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ConsoleTest {

    private static final String MARKUP = "<img src=x onerror=\"document.title='run'\"><b>bold</b>";

    private Path directory;
    private Cluster cluster;
    private Browser browser;
    private Server member;
    private ConsoleData data;
    private String user = "";
    private HttpResponse<String> switchWithoutAuth;

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        directory = temporary;
        cluster = Cluster.of(
                directory,
                List.of(QUOIN, QUOIN, QUOIN),
                each -> each.at(Release.INSTALLED)
                        .flags("--enable-console", "--enable-v2", "--bcrypt-cost=4", "--auth-token-ttl=3600"));
        // The browser's member is a process and a follower.
        member = cluster.member(0);
        OwnProviders providers =
                new OwnProviders(Files.createDirectories(member.data().resolve("quoin.bundles")));
        providers.wrapper();
        providers.replacement();
        cluster.member(1).embedded();
        cluster.member(2).embedded();
        cluster.start().moveLeaderTo(cluster.member(1));
        browser = new Browser(directory);
        browser.emulate(1100, 620, "light");

        cluster.awaitClientUrls(member);
        switchWithoutAuth = send("POST", "/console/api/backend?name=mvstore", "");
        data = new ConsoleData(member);
        data.enableAuth();
        data.put("/app/config", "{\"replicas\":3,\"id\":12345678901234567890}");
        data.put("/private/key", "hidden");
    }

    @AfterEach
    void noScriptFailedAndNoPolicyWasViolated() throws Exception {
        assertThat(browser.errors()).isEmpty();
    }

    @AfterAll
    void stop() {
        if (browser != null) {
            browser.close();
        }
        cluster.close();
    }

    @Test
    @Order(1)
    void logsIn() throws Exception {
        browser.open(member.endpoint() + "/console");
        browser.type("user", "root");
        browser.type("password", "wrong" + ENTER);
        browser.awaitText("dialog", "invalid user ID or password");
        browser.type("password", "secret" + ENTER);
        user = "root";
        browser.awaitText("main", "Healthy.", "m1", "m2", "m3", "leader", "WAL fsync");
        patiently().untilAsserted(() -> assertThat(browser.text("#members")).doesNotContain("Unknown"));
        patiently()
                .untilAsserted(() -> assertThat(browser.text("#members").split("Quoin \\d+\\.\\d+\\.\\d+", -1))
                        .as("the text around the releases of three members")
                        .hasSize(4));
        patiently().untilAsserted(() -> {
            data.put("/load", "x");
            assertThat(browser.text(".charts section:nth-child(3) .u-legend")).containsPattern("p99\\W*\\d");
        });
    }

    @Test
    void editsAKeyUnlessSomeoneElseChangedIt() throws Exception {
        data.put("/edit", "first");
        openKey("root", "/edit");
        browser.click("Edit");
        browser.type("value", "second");
        browser.click("Save");
        browser.awaitText("#detail", "Saved.", "version 2");
        assertThat(data.get("/edit")).isEqualTo("second");

        browser.click("Edit");
        browser.type("value", "mine");
        data.put("/edit", "theirs");
        browser.awaitText("#value", "theirs");
        browser.click("Save");
        browser.awaitText("dialog", "Someone else has changed this key", "theirs");
        browser.click("Cancel");
        browser.click("Discard");
        assertThat(data.get("/edit")).isEqualTo("theirs");

        browser.click("History");
        browser.awaitText("#detail", "version 1 (created)");
        browser.click(browser.text("#detail summary"));
        browser.awaitText("#detail del", "- second");
        browser.awaitText("#detail ins", "+ theirs");

        browser.click("Delete");
        browser.awaitText("dialog", "This removes /edit");
        browser.click("Cancel");
        assertThat(data.get("/edit")).isEqualTo("theirs");
        browser.click("Delete");
        browser.click("Delete key");
        browser.awaitText("#detail", "This key does not exist.");
    }

    @Test
    void showsMarkupAsText() throws Exception {
        visit("root", "Keys");
        browser.type("watch", "/markup/" + ENTER);
        browser.awaitText("main", "Watching.");
        data.put("/markup/<i>key", MARKUP);
        browser.awaitText("#events", "/markup/<i>key", MARKUP);
        browser.type("prefix", "/markup/" + ENTER);
        browser.click("<i>key");
        browser.awaitText("#value", MARKUP);
        assertThat(browser.script("return document.querySelectorAll('img, b, i').length")
                        .getAsInt())
                .isZero();
    }

    @Test
    void decodesValuesAndKeepsBinaryOnesWhole() throws Exception {
        data.put("/pod", pod("Pod", "web:1"));
        data.put("/pod", pod("Pod", "web:2"));
        data.put("/unknown", pod("Widget", "web:1"));
        openKey("root", "/unknown");
        browser.awaitText("#value", "Not decoded: unknown kind \"Widget\"", "6b 38 73 00");
        openKey("root", "/pod");
        browser.awaitText(
                "#value", "\"kind\": \"Pod\"", "\"name\": \"web-0\"", "\"containers\"", "\"image\": \"web:2\"");
        browser.click("History");
        browser.awaitText("#detail", "version 1 (created)");
        browser.click(browser.text("#detail summary"));
        browser.awaitText("#detail del", "\"image\": \"web:1\"");
        browser.click("Hex");
        browser.awaitText("#value", "6b 38 73 00");

        data.put("/binary\u00ff", "\u00ff\r\n\0");
        openKey("root", "/binary\\xff");
        browser.click("Edit");
        browser.click("Save");
        browser.awaitText("#detail", "version 2");
        assertThat(data.get("/binary\u00ff")).isEqualTo("\u00ff\r\n\0");

        openKey("root", "/app/config");
        browser.awaitText("#value", "\"id\": 12345678901234567890");
    }

    @Test
    void editsAV2KeyUnlessSomeoneElseChangedIt() throws Exception {
        assertThat(send("PUT", "/v2/keys/old?value=legacy&ttl=9000", "").statusCode())
                .isEqualTo(201);
        visit("root", "Keys");
        browser.click("v2 tree");
        browser.click("old");
        browser.awaitText("#value", "legacy");
        browser.click("Edit");
        browser.type("value", "a&b");
        browser.click("Save");
        browser.awaitText("#detail", "Saved.", "a&b", "expires in");

        browser.click("Delete");
        browser.awaitText("dialog", "This removes /old");
        send("PUT", "/v2/keys/old?value=theirs", "");
        browser.click("Delete key");
        browser.awaitText("#detail", "someone else has changed this key");
        browser.awaitText("#value", "theirs");
        browser.click("Delete");
        browser.click("Delete key");
        browser.awaitText("#detail", "Deleted.");
        assertThat(send("GET", "/v2/keys/old", "").statusCode()).isEqualTo(404);
    }

    @Test
    void pagesThroughALargeFolderAndMeasuresIt() throws Exception {
        for (int first = 1000; first < 1300; first += 100) {
            List<?> puts = IntStream.range(first, first + 100)
                    .mapToObj(i -> Map.of("request_put", Map.of("key", base64("/many/a/" + i))))
                    .toList();
            data.v3("kv/txn", Map.of("success", puts));
        }
        data.put("/many/b/last", "x".repeat(1000));
        visit("root", "Keys");
        browser.click("/many/");
        browser.awaitText("#tree", "a/", "b/");
        browser.click("a/");
        browser.awaitText("#tree", "1199");
        assertThat(browser.text("#tree")).doesNotContain("1200");
        browser.click("Show more");
        browser.awaitText("#tree", "1200", "1299");

        visit("root", "Space");
        browser.click("Measure");
        browser.awaitText("main", "Measured");
        browser.click("/many/");
        browser.awaitText("main", "Measured 301 keys", "/many/a/", "3.5 KiB", "/many/b/", "1012 B");
        String bars = "const [a, b] = document.querySelectorAll('.bar'); return b.offsetWidth / a.offsetWidth";
        assertThat(browser.script(bars).getAsDouble()).isCloseTo(1012 / 3600.0, within(0.02));
    }

    @Test
    void compactsDefragmentsAndDownloadsASnapshot() throws Exception {
        data.put("/compacted", "1");
        data.put("/compacted", "2");
        visit("root", "Space");
        // The buttons move down when these figures arrive, and a click at that moment misses.
        browser.awaitText("#database", "in total");
        browser.click("Compact");
        browser.click("Compact history");
        browser.awaitText("main", "Compacted to revision");
        assertThat(browser.text("main")).containsPattern("removed [1-9]\\d* versions?\\.");
        browser.click("Defragment");
        browser.click("Defragment member");
        browser.awaitText("main", "Done.");
        browser.click("Download snapshot");
        Path file = directory.resolve("snapshot.db");
        patiently().until(() -> Files.exists(file) && Files.size(file) > 0);
        byte[] snapshot = Files.readAllBytes(file);
        int end = snapshot.length - 32;
        assertThat(snapshot).endsWith(MessageDigest.getInstance("SHA-256").digest(Arrays.copyOf(snapshot, end)));
        openKey("root", "/compacted");
        browser.click("History");
        browser.awaitText("#detail", "Earlier versions have been compacted.");
    }

    @Test
    void revokesALeaseAndExplainsAccess() throws Exception {
        data.v3("lease/grant", Map.of("ID", 0xabc, "TTL", 3600));
        data.v3("kv/put", Map.of("key", base64("/leased"), "lease", 0xabc));
        visit("root", "Leases");
        browser.click("abc");
        browser.click("Revoke");
        browser.awaitText("dialog", "deletes its 1 key", "/leased");
        browser.click("Revoke lease");
        browser.awaitText("main", "There are no leases.");

        visit("root", "Access");
        browser.type("who", "reader");
        browser.type("key", "/app/config" + ENTER);
        browser.awaitText("#verdict", "may read /app/config, by role reader (the prefix /app/)", "may not write");
        browser.type("new-role", "ops" + ENTER);
        browser.click("ops");
        browser.type("role-key", "/ops/" + ENTER);
        browser.awaitText("main", "the prefix /ops/");
        browser.click("Revoke permission");
        browser.click("Revoke permission");
        browser.awaitText("main", "No permissions.");
    }

    @Test
    void switchesTheBackend() throws Exception {
        visit("root", "Bundles");
        browser.awaitText("main", "console", "running", "Request filters", "dev.quoin.limits");
        browser.click("Switch to mvstore");
        browser.click("Switch backend");
        browser.awaitText("main", "Done.", "Switch to xodus");
        assertThat(data.get("/private/key")).isEqualTo("hidden");
    }

    @Test
    void drawsThePartsWithTheUsersWrappersAndProviders() throws Exception {
        visit("root", "Bundles");
        browser.awaitText("#parts", "Raft", "raft", "peer transport");
        assertThat(browser.script("return document.querySelectorAll('#parts .yours').length")
                        .getAsInt())
                .isEqualTo(2);
        assertThat(browser.text("#parts figure:has(.wraps) ol").replaceAll("\\s+", ""))
                .isEqualTo("slowwal yours wrapper com.example.wal yours in use wal not in use".replace(" ", ""));
        assertThat(browser.text("tr:has(.yours)")).containsAnyOf(OwnProviders.WRAPPER, OwnProviders.REPLACEMENT);
        try {
            for (String scheme : List.of("light", "dark")) {
                for (int width : List.of(375, 1100)) {
                    browser.emulate(width, 900, scheme);
                    assertThat(browser.script("return document.documentElement.scrollWidth")
                                    .getAsInt())
                            .isLessThanOrEqualTo(width);
                    browser.screenshot("parts-" + width + "-" + scheme);
                }
            }
        } finally {
            browser.emulate(1100, 620, "light");
        }
    }

    @Test
    void fitsAPhoneInTheDark() throws Exception {
        browser.emulate(375, 700, "dark");
        try {
            for (String page : List.of("Cluster", "Space", "Leases", "Access", "Bundles", "Keys")) {
                visit("root", page);
                patiently().untilAsserted(() -> assertThat(browser.text("main")).doesNotContain("Loading"));
                assertThat(browser.script("return document.documentElement.scrollWidth")
                                .getAsInt())
                        .as(page)
                        .isLessThanOrEqualTo(375);
            }
            openKey("root", "/app/config");
        } finally {
            browser.emulate(1100, 620, "light");
        }
    }

    @Test
    void guardsItsRoutes() throws Exception {
        String token = data.tokenOf("root");
        assertThat(switchWithoutAuth.statusCode()).isEqualTo(403);
        assertThat(switchWithoutAuth.body()).contains("read-only while authentication is off");
        assertThat(send("GET", "/console/", "").headers().firstValue("Content-Security-Policy"))
                .hasValueSatisfying(policy -> assertThat(policy).contains("default-src 'none'"));
        for (String route :
                List.of("api/members", "api/status", "api/history", "api/problems", "api/flags", "api/v2/keys/")) {
            assertThat(status("GET", route)).as(route).isEqualTo(401);
        }
        assertThat(status("POST", "api/leader?id=none", "Authorization", token)).isEqualTo(400);
        assertThat(status("POST", "api/kubernetes")).isEqualTo(401);
        assertThat(status("POST", "api/kubernetes", "Authorization", data.tokenOf("reader")))
                .isEqualTo(422);
        assertThat(status("GET", "api/parts", "Authorization", token)).isEqualTo(200);
        assertThat(status("GET", "api/parts", "Authorization", token, "Origin", "http://127.0.0.1"))
                .isEqualTo(403);
        assertThat(status("GET", "main.js", "Sec-Fetch-Site", "cross-site")).isEqualTo(403);
        assertThat(status("GET", "api/defragment", "Authorization", token)).isEqualTo(405);
        assertThat(status("GET", "%2e%2e/META-INF/MANIFEST.MF")).isIn(301, 400, 404);
        for (String action : List.of("api/defragment", "api/backend?name=memory", "api/leader?id=1")) {
            assertThat(status("POST", action)).isEqualTo(401);
            assertThat(status("POST", action, "Authorization", data.tokenOf("reader")))
                    .isEqualTo(403);
        }
    }

    @Test
    void stopsAndStartsWhileTheMemberServes() throws Exception {
        for (String verb : List.of("stop", "start")) {
            member.quoin("bundle", verb, "console");
            assertThat(status("GET", "") == 200).as("served after %s", verb).isEqualTo(verb.equals("start"));
            assertThat(data.get("/private/key")).isEqualTo("hidden");
        }
    }

    @Test
    void isOffByDefault() throws Exception {
        try (Server plain = Server.startEmbedded(QUOIN, directory.resolve("plain"))) {
            HttpResponse<String> answer = Http.send("GET", plain.endpoint() + "/console/", "");
            assertThat(answer.statusCode()).isEqualTo(404);
            assertThat(answer.body()).contains("--enable-console");
        }
    }

    @Test
    void refusesWhatTheUserMayNotDo() throws Exception {
        visit("reader", "Keys");
        browser.click("/app/");
        browser.click("config");
        assertThat(browser.text("#tree")).doesNotContain("private");
        browser.awaitText("#detail", "You may only read this key.");
        assertThat(browser.text("main")).doesNotContain("Edit", "Delete", "Copy", "New key", "Import");
        browser.type("prefix", "/private/" + ENTER);
        browser.awaitText("#tree", "Refused");
        visit("reader", "Bundles");
        browser.awaitText("main", "Refused");
        visit("reader", "Cluster");
        browser.awaitText("main", "Healthy.");
    }

    @Test
    void keepsAnEditWhenTheSessionEnds() throws Exception {
        openKey("root", "/draft");
        browser.click("Create");
        browser.type("value", "kept");
        data.v3("auth/user/changepw", Map.of("name", "root", "password", "secret"));
        data.logIn();
        browser.awaitText("dialog", "Your session has ended.");
        browser.type("password", "secret" + ENTER);
        browser.click("Save");
        browser.awaitText("#value", "kept");
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void reportsAnAlarmAndTheLossOfTheLeaderTheQuorumAndItsMember() throws Exception {
        visit("root", "Cluster");
        String id = data.v3("maintenance/status", Map.of()).get("leader").getAsString();
        data.v3("maintenance/alarm", Map.of("action", "ACTIVATE", "alarm", "NOSPACE", "memberID", id));
        browser.awaitText("#health", "alarm NOSPACE is active on m", "compact");
        visit("root", "Space");
        browser.click("Disarm alarms");
        browser.click("Disarm");
        browser.awaitText("main", "The alarms were disarmed");

        visit("root", "Cluster");
        browser.awaitText("#members", "leader");
        String name = browser.text("#members tr:has(strong) td div").replace(" (this)", "");
        List<Server> others =
                cluster.members().stream().filter(each -> !each.equals(member)).toList();
        Server first = others.get(others.get(1).name().equals(name) ? 1 : 0);
        first.stop();
        browser.awaitText("#health", first.name() + " is unreachable.");
        browser.awaitText("#members", "leader");
        others.get(1 - others.indexOf(first)).stop();
        browser.awaitText("#health", "The cluster has no leader.", "Start the missing members.");
        browser.screenshot("no-leader");
        member.kill();
        browser.awaitText("body", "Disconnected: this member does not answer.");
        browser.awaitText("#health", "the member did not answer");
        assertThat(browser.text("body")).doesNotContain("may have been applied");
    }

    /** Opens a page again, after logging in as another user if need be. */
    private void visit(String name, String page) throws Exception {
        if (!name.equals(user)) {
            if (user.isEmpty()) {
                browser.open(member.endpoint() + "/console/");
            } else {
                browser.click("Log out");
            }
            browser.type("user", name);
            browser.type("password", "secret" + ENTER);
            browser.awaitText("#user", name);
            user = name;
        }
        for (String next : List.of(page.equals("Space") ? "Keys" : "Space", page)) {
            browser.click(next);
            browser.awaitText("nav [aria-current]", next);
        }
    }

    private void openKey(String name, String key) throws Exception {
        visit(name, "Keys");
        browser.type("prefix", key);
        browser.click("Open key");
        browser.awaitText("#detail h2", key);
    }

    private static String pod(String kind, String image) {
        String object = field(1, field(1, "web-0")) + field(2, field(2, field(2, image)));
        return "k8s\0" + field(1, field(1, "v1") + field(2, kind)) + field(2, object);
    }

    /** A length-delimited protobuf field of less than 128 bytes. */
    private static String field(int number, String bytes) {
        return "" + (char) (number * 8 + 2) + (char) bytes.length() + bytes;
    }

    private int status(String method, String path, String... headers) throws Exception {
        return send(method, "/console/" + path, "", headers).statusCode();
    }

    private HttpResponse<String> send(String method, String path, String body, String... headers) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(member.endpoint() + path))
                .method(method, HttpRequest.BodyPublishers.ofString(body));
        return Http.CLIENT.send(
                (headers.length == 0 ? request : request.headers(headers)).build(),
                HttpResponse.BodyHandlers.ofString());
    }
}
