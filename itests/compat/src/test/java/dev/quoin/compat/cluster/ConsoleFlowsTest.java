package dev.quoin.compat.cluster;

import static dev.quoin.compat.cluster.Browser.ENTER;
import static dev.quoin.compat.cluster.Browser.patiently;
import static dev.quoin.compat.cluster.ConsoleData.base64;
import static dev.quoin.itests.support.Server.Kind.QUOIN;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import dev.quoin.client.Client;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Server;
import dev.quoin.rpc.archive.ReadLogRequest;
import dev.quoin.rpc.grpc.archive.ArchiveGrpc;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * An operator's work in the console, on three members with authentication. The browser and the members reach the advertised
 * client URLs over TLS; the test itself has a plain port.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("long")
class ConsoleFlowsTest {

    private final Map<String, String> secureUrls = new HashMap<>();
    private Path directory;
    private Cluster cluster;
    private Browser browser;
    private Server member;
    private ConsoleData data;

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        directory = temporary;
        cluster = Cluster.of(directory, List.of(QUOIN, QUOIN, QUOIN), this::configure)
                .start();
        member = cluster.member(0);
        cluster.awaitClientUrls(member);
        data = new ConsoleData(member);
        data.enableAuth();
        browser = new Browser(directory);
        browser.emulate(1200, 800, "light");
        browser.open(secureUrls.get("m1") + "/console/");
        logIn("root");
    }

    private void configure(Server server) {
        String url = "https://127.0.0.1:" + Ports.free();
        secureUrls.put(server.name(), url);
        server.flags("--listen-client-urls=" + server.endpoint() + "," + url, "--advertise-client-urls=" + url)
                .flags("--auto-tls", "--enable-console", "--bcrypt-cost=4", "--auth-token-ttl=3600")
                .flags("--strict-reconfig-check=false");
        if (!server.name().equals("m1")) {
            server.alwaysEmbedded();
        }
    }

    @AfterEach
    void noScriptFailedAndNoPolicyWasViolated() throws Exception {
        assertThat(browser.errors()).isEmpty();
    }

    @BeforeEach
    void startsAsRoot() throws Exception {
        if (!browser.text("#user").startsWith("root")) {
            becomeUser("root");
        }
    }

    @AfterAll
    void stop() {
        if (browser != null) {
            browser.close();
        }
        cluster.close();
    }

    @Test
    void keepsItsPlaceAndFollowsChanges() throws Exception {
        data.put("/tree/a/one", "first");
        data.put("/tree/a/two &?#\u00ff", "second");
        visit("keys?key=/tree/a/one");
        browser.awaitText("#tree [aria-current=true]", "one");
        browser.click("two &?#\\xff");
        browser.awaitText("#value", "second");
        browser.reload();
        browser.awaitText("#value", "second");
        browser.back();
        browser.awaitText("#value", "first");

        data.put("/tree/a/three", "third");
        browser.awaitText("#tree li:has([aria-current=true]) summary[data-count='3']", "/tree/");
        browser.awaitText("#tree", "three");
        browser.click("Delete");
        browser.click("Delete key");
        browser.awaitText("#tree details:has(> summary[data-count='2']):has([href$=three])", "three", "two");
        visit("bundles");
        browser.awaitText("nav [aria-current]", "Bundles");
        browser.click("Keys");
        browser.awaitText("#tree", "three");
    }

    @Test
    void createsAKeyWithATtlAndListsItsLease() throws Exception {
        visit("keys?prefix=/new/");
        browser.click("New key");
        browser.type("new-key", "/new/db-password");
        browser.type("value", "hunter2");
        browser.type("ttl", "7200" + ENTER);
        browser.awaitText("#detail", "This looks like a secret.", "lease");
        assertThat(browser.text("main")).doesNotContain("hunter2");
        browser.click("Show value");
        browser.awaitText("#value", "hunter2");

        browser.click("Leases");
        browser.awaitText("#leases", "1 h 59 min", "2 h 0 min");
        browser.click("/new/db-password");
        browser.click("Copy");
        browser.type("copy-to", "/new/db-password" + ENTER);
        browser.awaitText("#detail", "exists already");
        browser.type("copy-to", "/new/copy" + ENTER);
        browser.awaitText("#detail", "Copied to /new/copy, without the lease.");
        assertThat(data.get("/new/copy")).isEqualTo("hunter2");
    }

    @Test
    void asksBeforeBreakingJsonAndRestoresAVersion() throws Exception {
        String first =
                IntStream.range(0, 20).mapToObj(i -> "\"f" + i + "\":" + i).collect(Collectors.joining(",", "{", "}"));
        data.put("/json", first);
        data.put("/json", first.replace(":19", ":true"));
        visit("keys?key=/json&history=yes");
        browser.awaitText("#value .json-name", "\"f0\"");
        browser.clickOn("#detail summary");
        browser.click("Show 17 unchanged lines");
        browser.awaitText("#detail details pre", "\"f3\": 3", "+   \"f19\": true");

        browser.click("Edit");
        browser.type("value", "{broken");
        browser.click("Save");
        browser.click("Save anyway");
        browser.awaitText("#detail", "version 3");
        browser.awaitText("#history", "version 3");
        browser.clickOn("#detail li:last-child summary");
        browser.click("Restore this version");
        browser.click("Restore");
        browser.awaitText("#detail", "Restored revision");
        assertThat(data.get("/json")).isEqualTo(first);
    }

    @Test
    void exportsDeletesAndImportsAPrefixExactly() throws Exception {
        String everyByte = IntStream.range(0, 256).mapToObj(Character::toString).collect(Collectors.joining());
        data.put("/bulk/" + everyByte, everyByte);
        data.put("/bulk0", "outside");
        data.putEmptyKeys("/bulk/", 120);
        visit("keys?prefix=/bulk/");
        browser.click("Export");
        browser.awaitText("#outcome", "Exported 121 keys");
        Path file = directory.resolve("keys.json");
        patiently().until(() -> Files.exists(file) && Files.size(file) > 0);

        browser.click("Delete prefix");
        browser.awaitText("dialog", "Delete 121 keys?");
        data.put("/bulk/late", "");
        browser.click("Delete 121 keys");
        browser.awaitText("#outcome", "keys have been added since they were counted");
        browser.click("Delete prefix");
        browser.click("Delete 122 keys");
        browser.awaitText("#tree", "No keys with this prefix.");
        assertThat(data.get("/bulk0")).isEqualTo("outside");

        data.put("/bulk/7", "newer");
        browser.upload("import", file);
        browser.click("Import 121 keys");
        browser.awaitText("#outcome", "Imported 120 keys, and kept 1 that existed.");
        assertThat(data.get("/bulk/" + everyByte)).isEqualTo(everyByte);
        assertThat(data.get("/bulk/7")).isEqualTo("newer");

        data.put("/bulk/" + everyByte, "newer");
        browser.upload("import", file);
        browser.clickOn("dialog option:last-child");
        browser.click("Import 121 keys");
        browser.awaitText("#outcome", "Imported 121 keys");
        assertThat(data.get("/bulk/" + everyByte)).isEqualTo(everyByte);
    }

    @Test
    void refusesBadFilesAndTooManyKeys() throws Exception {
        visit("keys?prefix=/refused/");
        browser.awaitText("#tree", "No keys with this prefix.");
        Map<String, String> refusals = Map.of(
                "[",
                "is not a JSON object",
                "{\"kvs\":[{\"key\":\"/refused/a\"}]}",
                "entry 1 needs a key and a value in base64",
                "{\"kvs\":[{\"key\":\"" + base64("/other") + "\"}]}",
                "/other is outside the prefix /refused/",
                "{\"kvs\":[" + "{},".repeat(10_000) + "{}]}",
                "limit is 10,000 keys");
        for (var refusal : refusals.entrySet()) {
            browser.upload("import", Files.writeString(Files.createTempFile(directory, "", ".json"), refusal.getKey()));
            browser.awaitText("#outcome", "Nothing is imported", refusal.getValue());
        }
        data.putEmptyKeys("/refused/", 10_001);
        browser.click("Export");
        browser.awaitText("#outcome", "Not exported");
    }

    @Test
    void movesTheLeaderFromAFollowerAndFromTheLeader() throws Exception {
        visit("cluster");
        browser.awaitText("#members", "3.5.", "https://");
        JsonObject status = data.v3("maintenance/status", Map.of());
        boolean leads =
                status.get("leader").equals(status.getAsJsonObject("header").get("member_id"));
        for (String name : leads ? List.of("m2", "m1") : List.of("m1", "m2")) {
            browser.clickOn("[aria-label='Make leader: " + name + "']");
            browser.awaitText("dialog", "The quorum stays 2 of 3 voters.");
            browser.click("Move the leader");
            browser.awaitText("#outcome", name + " is the leader.");
            browser.awaitText("#members tr:has(strong)", name);
        }
    }

    @Test
    void showsAUserTheLeasesOfItsKeysUnderARateLimit() throws Exception {
        for (int id = 0xa1; id <= 0xa6; id++) {
            data.lease(id, "/app/leased/" + id);
        }
        data.lease(0xb1, "/app/leased/shared", "/private/shared");
        data.lease(0xb2, "/private/alone");
        becomeUser("reader");
        data.limit("set", "--for-user=reader", "--requests-per-second=4");
        try {
            visit("leases?id=b1");
            browser.awaitText("#detail", "left of 1 h 0 min", "Has keys that you may not read");
            browser.awaitText("#leases", "may not list all", "/app/leased/161", "/app/leased/166", "Has keys that");
            assertThat(browser.text("main")).doesNotContain("private", "b2", "limit exceeded", "Revoke");
        } finally {
            data.limit("remove", "--for-user=reader");
        }
    }

    @Test
    void opensANegativeLeaseAndTellsAMissingOneFromAMissingGateway() throws Exception {
        data.lease(-1, "/negative");
        visit("leases?id=-ffffffffffffffff");
        browser.awaitText("#detail", "A lease ID has up to 16 hexadecimal digits.");
        browser.type("lease", "ffffffffffffffff" + ENTER);
        browser.awaitText("#detail", "/negative");
        browser.click("Revoke");
        browser.awaitText("dialog", "deletes its 1 key");
        data.v3("lease/revoke", Map.of("ID", -1));
        browser.click("Revoke lease");
        browser.awaitText("#detail", "requested lease not found");
    }

    @Test
    void saysWhyAWatchIsRefusedAndResumesIt() throws Exception {
        becomeUser("reader");
        visit("keys?prefix=/granted/");
        browser.awaitText("#tree", "Refused: etcdserver: permission denied.");
        data.letReaderRead("/granted/");
        data.put("/granted/late", "");
        browser.awaitText("#tree", "late");
        browser.awaitNoText("#tree", "Refused");

        visit("keys?prefix=/granted/&watch=yes&under=/watched/");
        browser.awaitText("main", "Refused: etcdserver: permission denied.");
        data.letReaderRead("/watched/");
        browser.awaitText("main", "Watching.");
        browser.awaitNoText("main", "Refused");
    }

    @Test
    void keepsTheWatchInTheUrlAndCatchesUpAfterACompaction() throws Exception {
        data.put("/paused/key", "first");
        visit("keys?prefix=/paused/");
        browser.type("watch", "/paused/" + ENTER);
        browser.awaitText("main", "Watching.");
        browser.click("key");
        browser.awaitText("#value", "first");
        browser.reload();
        browser.awaitText("main", "Watching.", "first");

        browser.hide(true);
        try {
            data.put("/paused/key", "second");
            data.put("/paused/unseen", "");
            JsonObject last = data.v3("kv/put", Map.of("key", base64("/elsewhere")));
            data.v3(
                    "kv/compaction",
                    Map.of("revision", last.getAsJsonObject("header").get("revision")));
        } finally {
            browser.hide(false);
        }
        browser.awaitText("#value", "second");
        browser.awaitText("#tree", "unseen");
        browser.awaitText("main", "may be missing: they were compacted");
        data.put("/paused/key", "third");
        browser.awaitText("#value", "third");
        browser.awaitText("#events", "third");

        browser.click("Edit");
        browser.click("Stop");
        browser.awaitText("main", "Not watching.", "Discard");
        browser.back();
        browser.awaitText("main", "Watching.");
    }

    @Test
    void loadsAgainAfterADisconnectionAndDoubtsOnlyAChange() throws Exception {
        visit("keys?prefix=/offline/&new=yes");
        browser.type("new-key", "/offline/key");
        browser.offline(true);
        try {
            browser.click("Create key");
            browser.awaitText("#detail", "The change may have been applied.");
            browser.click("Access");
            browser.awaitText("main", "the member did not answer");
            assertThat(browser.text("main")).doesNotContain("may have been applied");
            browser.type("who", "half typed");
        } finally {
            browser.offline(false);
        }
        browser.awaitText("main", "reader", "Add user", "Add role");
        assertThat(browser.script("return document.querySelector('[name=who]').value")
                        .getAsString())
                .isEqualTo("half typed");
    }

    @Test
    void followsAuthenticationOffAndOn() throws Exception {
        visit("access");
        data.v3("auth/disable", Map.of());
        try {
            browser.click("Bundles");
            browser.awaitText("#user", "Authentication is off");
        } finally {
            data.v3("auth/enable", Map.of());
            data.logIn();
        }
        logIn("root");
    }

    @Test
    void showsEachPrefixAgainstItsLimit() throws Exception {
        data.put("/limited/a", "x".repeat(1014));
        data.limit("set", "--prefix=/limited/", "--keys=1", "--bytes=4096");
        patiently().untilAsserted(() -> {
            visit("access");
            browser.click("Space");
            browser.awaitText("#limits", "/limited/");
            assertThat(browser.text("#limits")).contains("1 of 1", "1.0 KiB of 4.0 KiB");
        });
        assertThat(browser.text("#limits .bad")).isEqualTo("1 of 1");
        browser.click("/limited/");
        browser.click("New key");
        browser.type("new-key", "/limited/b" + ENTER);
        browser.awaitText("#detail", "is limited to 1 keys");
    }

    @Test
    void showsTheArchivesLagOnceItIsKnown() throws Exception {
        visit("cluster");
        browser.awaitText("#archive", "No reader has connected.");
        try (Client reader = Client.builder()
                .endpoints(member.endpoint())
                .credentials("root", "secret")
                .build()) {
            reader.call(ArchiveGrpc.getReadLogMethod(), ReadLogRequest.getDefaultInstance())
                    .join();
            browser.awaitText("#archive", "The archive's lag is unknown");
            long stored = System.currentTimeMillis() - Duration.ofHours(2).toMillis();
            reader.call(
                            ArchiveGrpc.getReadLogMethod(),
                            ReadLogRequest.newBuilder().setStoredUntil(stored).build())
                    .join();
            browser.awaitText("#archive", "The archive is 2 h 0 min behind.", "last read from m1");
        }
    }

    @Test
    @Order(Integer.MAX_VALUE - 1)
    void addsPromotesAndRemovesAMember() throws Exception {
        Server added = cluster.newMember(QUOIN);
        visit("cluster");
        browser.awaitText("#members", "leader");
        browser.click("Add a member");
        browser.type("member-name", "m4");
        browser.type("peer-url", added.peerUrl() + ENTER);
        browser.awaitText("dialog", "The quorum stays 2 of 3 voters.");
        browser.click("Add member");
        browser.awaitText("main", "m4 is added.", "not started", "Start m4");
        List<String> command = List.of(browser.text(".start pre").split(" \\\\\n +", -1));
        added.flags(command.stream()
                        .filter(word -> word.matches("--(name|initial-).*"))
                        .toArray(String[]::new))
                .start();

        patiently().until(() -> {
            browser.clickOn("[aria-label='Promote: m4']");
            browser.awaitText("dialog", "from 2 of 3 to 3 of 4 voters");
            browser.script("document.getElementById('outcome').replaceChildren()");
            browser.click("Promote learner");
            return patiently()
                    .until(() -> browser.text("#outcome"), text -> !text.isEmpty())
                    .equals("m4 is a voter.");
        });
        browser.awaitText("#members tr:nth-child(4)", "follower");
        browser.clickOn("[aria-label='Remove: m4']");
        browser.awaitText("dialog", "from 3 of 4 to 2 of 3 voters");
        browser.click("Remove member");
        browser.awaitText("#outcome", "m4 is removed.");
        assertThat(data.v3("cluster/member/list", Map.of()).getAsJsonArray("members"))
                .hasSize(3);
        cluster.forget(added);
    }

    @Test
    @Order(Integer.MAX_VALUE - 2)
    void showsEveryPageAtBothWidths() throws Exception {
        JsonObject lease = data.v3("lease/grant", Map.of("TTL", 900));
        data.v3("kv/put", Map.of("key", base64("/app/instances/checkout-7d9f"), "lease", lease.get("ID")));
        String config =
                "{\"replicas\":3,\"region\":\"eu-west-1\",\"canary\":false,\"limits\":{\"cpu\":2,\"memory\":\"1Gi\"}}";
        data.put("/app/checkout/config", config);
        data.put("/app/checkout/config", config.replace("false", "true"));
        String longKey = "/app/" + "long".repeat(750);
        data.v3("kv/put", Map.of("key", base64(longKey), "lease", lease.get("ID")));
        data.letReaderRead("/app/" + "registry".repeat(8) + "/");
        visit("keys?prefix=/app/&key=" + longKey);
        browser.awaitText("#tree [aria-current=true]", "…long");
        assertThat(browser.text("#tree [aria-current=true]")).hasSize(80);
        assertThat(browser.text("#detail h2")).isEqualTo(longKey);
        Map<String, String> views = Map.of(
                "cluster", "Healthy.",
                "keys?key=/app/checkout/config&history=yes", "(created)",
                "keys?prefix=/app/&new=yes", "TTL",
                "space?measure=yes", "Measured",
                "leases", "checkout-7d9f",
                "access?role=reader&user=reader", "the prefix /app/",
                "bundles", "running");
        for (var view : views.entrySet()) {
            visit(view.getKey());
            browser.awaitText("main", view.getValue());
            String name =
                    view.getKey().contains("new=") ? "new-key" : view.getKey().replaceFirst("\\?.*", "");
            browser.screenshot(name + "-desktop");
            browser.emulate(375, 1100, "dark");
            try {
                patiently()
                        .untilAsserted(() -> assertThat(browser.script(
                                                "return [...document.querySelectorAll('html, .scroll')].some(e => e.scrollWidth > e.clientWidth)")
                                        .getAsBoolean())
                                .as("%s scrolls sideways", name)
                                .isFalse());
            } finally {
                browser.screenshot(name + "-phone");
                browser.emulate(1200, 800, "light");
            }
        }
    }

    @Test
    void opensWithTheMembersHistory() throws Exception {
        visit("cluster");
        browser.awaitText("main", "Memory", "Watchers", "Database size", "dev.quoin.limits");
        assertThat(browser.text("main")).doesNotContain("MemberLimits");
        patiently()
                .untilAsserted(() -> assertThat(browser.text(".charts"))
                        .containsPattern("heap\\W*[1-9][\\d.]* MiB")
                        .containsPattern("in use\\W*[1-9][\\d.]* ([KM]i)?B")
                        .containsPattern("watchers\\W*\\d")
                        .containsPattern("gRPC calls\\W*\\d"));
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void namesAStoppedBundleAndItsRemedy() throws Exception {
        for (String bundle : List.of("metrics", "v3", "wal")) {
            member.quoin("bundle", "stop", bundle);
            if (bundle.equals("wal")) {
                visit("space");
                browser.awaitText("#limits", "server stopped");
                assertThat(browser.text("main")).doesNotContain("{");
                browser.script("sessionStorage.clear()");
            }
            visit("cluster");
            browser.reload();
            browser.awaitText("body", "bundle start " + bundle);
            if (!bundle.equals("wal")) {
                browser.awaitText("#members", "m1 (this)", "m2", "leader");
            }
            browser.screenshot("without-" + bundle);
            if (!bundle.equals("metrics")) {
                browser.click("Leases");
                browser.awaitText("#unready", "bundle start " + bundle);
            }
            member.quoin("bundle", "start", bundle);
            browser.awaitNoText("body", "bundle start");
        }
    }

    @Test
    void namesAStoppedBundleThatTheMemberServesWithout() throws Exception {
        visit("bundles");
        member.quoin("bundle", "stop", "limits");
        member.quoin("bundle", "stop", "v3.gateway");
        try {
            browser.reload();
            browser.awaitText("main", "bundle start limits", "bundle start v3.gateway");
            browser.click("Space");
            browser.awaitText("#limits", "enforces no limits", "bundle start limits");
            browser.click("Cluster");
            browser.awaitText("#health", "bundle start limits", "bundle start v3.gateway");
            browser.click("Access");
            browser.awaitText("main", "The bundle v3.gateway is not running.", "bundle start v3.gateway");
        } finally {
            member.quoin("bundle", "start", "v3.gateway");
            member.quoin("bundle", "start", "limits");
        }
        browser.awaitText("main", "Add user", "Add role");
    }

    private void logIn(String name) {
        browser.type("user", name);
        browser.type("password", "secret" + ENTER);
        browser.awaitText("#user", name);
    }

    private void becomeUser(String name) throws Exception {
        visit("access");
        browser.script("sessionStorage.clear()");
        browser.reload();
        logIn(name);
    }

    private void visit(String view) throws Exception {
        browser.open(secureUrls.get("m1") + "/console/#" + view);
    }
}
