package dev.quoin.compat.cluster;

import static dev.quoin.compat.cluster.Browser.patiently;
import static dev.quoin.compat.cluster.ConsoleData.base64;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Server;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The console shows the present or says that it cannot, also behind reverse proxies and in many windows. */
@Tag("long")
final class ConsolePresentTest extends ConsoleFixture {

    @Override
    void configure(Server server) {
        server.flags("--host-whitelist=127.0.0.1,member.test");
    }

    /** Under a name other than loopback's, the browser does not say whose request it sends. */
    @ParameterizedTest
    @CsvSource({
        "NGINX, 127.0.0.1, /",
        "NGINX, member.test, /etcd/",
        "NGINX_WITH_HOST, 127.0.0.1, /etcd/",
        "NGINX_WITH_HOST, member.test, /",
        "HAPROXY, member.test, /etcd/"
    })
    void followsItsKeysBehindAProxy(ReverseProxy kind, String host, String path) throws Exception {
        int port = Ports.free();
        try (Program proxy = kind.start(directory, port, member)) {
            proxy.await("an answer", () -> Http.succeeds("http://127.0.0.1:" + port + "/version"));
            data.put("/pear", "green");
            String console = "http://" + host + ":" + port + path + "console";
            browser.open(console + "#keys?key=/pear&watch=yes");
            browser.awaitText("main", "green", "Watching.");
            data.put("/pear", "yellow");
            browser.awaitText("#value", "yellow");
            browser.awaitText("#events", "yellow");
            for (String value : List.of("brown", "black")) {
                browser.click("Edit");
                browser.type("value", value);
                browser.click("Save");
                browser.awaitText("#value", value);
            }
            browser.click("Cluster");
            browser.awaitText("main", "Healthy.", "No differences");
        }
    }

    @Test
    void marksThePageWhileItsProxyIsSilent() throws Exception {
        int port = Ports.free();
        try (Program proxy = ReverseProxy.NGINX.start(directory, port, member)) {
            proxy.await("an answer", () -> Http.succeeds("http://127.0.0.1:" + port + "/version"));
            data.put("/silent", "before");
            browser.open("http://127.0.0.1:" + port + "/console/#keys?key=/silent");
            browser.awaitText("#value", "before");
            proxy.pause();
            try {
                data.put("/silent", "after");
                browser.awaitText("body.stale #stale", "What is shown may be out of date.");
                browser.screenshot("silent");
            } finally {
                proxy.resume();
            }
            browser.awaitText("body:not(.stale) #value", "after");
        }
    }

    @Test
    void aLiveWatchGoesOnWhenTheMemberIsStartedOnNewData() throws Exception {
        try (Server wiped = newMember("wiped").startReady()) {
            ConsoleData own = new ConsoleData(wiped);
            browser.open(wiped.endpoint() + "/console/#keys?watch=yes");
            browser.awaitText("main", "Watching.");
            for (String value : List.of("first", "second", "third")) {
                own.put("/former", value);
            }
            browser.awaitText("#events", "third");
            wiped.stop();
            wiped.wipe();
            wiped.startReady();
            browser.awaitText("#events", "No changes yet.");
            own.put("/fresh", "anew");
            browser.awaitText("#events", "anew");
        }
    }

    @Test
    void showsNewDataThatHasTheRevisionsOfTheFormer() throws Exception {
        try (Server seeded = newMember("seeded").startReady()) {
            ConsoleData own = new ConsoleData(seeded);
            own.put("/seed", "former first");
            own.put("/seed", "former second");
            browser.open(seeded.endpoint() + "/console/#keys?key=/seed&history=yes");
            browser.awaitText("#value", "former second");
            browser.clickOn("#history li:nth-child(2) summary");
            browser.awaitText("#history", "former first");
            browser.hide(true);
            seeded.stop();
            seeded.wipe();
            seeded.startReady();
            own.put("/seed", "fresh first");
            own.put("/seed", "fresh second");
            browser.hide(false);
            browser.awaitText("#value", "fresh second");
            browser.awaitNoText("#history", "former");
            browser.clickOn("#history li:nth-child(2) summary");
            browser.awaitText("#history", "fresh first");
        }
    }

    @Test
    void marksAPanelThatRestsAfterASlowRead() throws Exception {
        data.put("/slow", "first");
        visit("keys?key=/slow");
        browser.awaitText("#value", "first");
        browser.script("""
                const direct = fetch;
                const delay = (url) => new Promise((resolve) => setTimeout(resolve, url.endsWith('/range') ? 2000 : 0));
                window.fetch = (url, options) => delay(url).then(() => direct(url, options));
                """);
        data.put("/slow", "second");
        browser.awaitText("#value", "second");
        data.put("/slow", "third");
        browser.awaitText("#detail", "second", "Reading is slow. This may be out of date.");
        browser.awaitText("#value", "third");
        browser.awaitNoText("#detail", "out of date");
    }

    @Test
    void sevenVisibleWindowsFollowAKeyAndAWatchOverSixConnections() throws Exception {
        data.put("/shared", "first");
        String view = "keys?key=/shared&watch=yes";
        visit(view);
        List<String> windows = new ArrayList<>(List.of(browser.window()));
        while (windows.size() < 7) {
            browser.awaitText("main", "first", "Watching.");
            browser.hide(false);
            windows.add(browser.openWindow(url(view)));
        }
        browser.awaitText("main", "first", "Watching.");
        browser.click("Edit");
        browser.type("value", "second");
        browser.click("Save");
        for (String window : windows) {
            browser.switchTo(window);
            browser.awaitText("#value", "second");
            browser.awaitText("#events", "second");
        }
    }

    @Test
    void theAccessCheckAndTheRolesFollowARevocation() throws Exception {
        data.v3("auth/user/add", Map.of("name", "reader", "password", "secret"));
        data.v3("auth/role/add", Map.of("name", "reader"));
        data.v3("auth/user/grant", Map.of("user", "reader", "role", "reader"));
        data.letReaderRead("/app/");
        data.letReaderRead("/zoo/");
        visit("access?who=reader&key=/app/key&role=reader");
        browser.awaitText("#verdict", "may read /app/key");
        browser.type("role-key", "half typed");
        data.v3("auth/role/revoke", Map.of("role", "reader", "key", base64("/app/"), "range_end", base64("/app0")));
        data.v3("auth/role/add", Map.of("name", "another"));
        browser.awaitText("#verdict", "may not read /app/key");
        browser.awaitText("main", "another");
        browser.awaitNoText("main", "the prefix /app/");
        assertThat(browser.value("role-key")).isEqualTo("half typed");

        browser.click("Revoke permission");
        browser.awaitText("dialog", "the prefix /zoo/");
        browser.click("Revoke permission");
        browser.awaitText("main", "No permissions.");
    }

    @Test
    void anOpenLeaseCountsDownAndExpires() throws Exception {
        data.v3("lease/grant", Map.of("ID", 0xe1, "TTL", 4));
        visit("leases?id=e1");
        patiently().untilAsserted(() -> {
            data.v3("lease/keepalive", Map.of("ID", 0xe1));
            assertThat(browser.text("#detail")).contains("left of 4 s");
        });
        browser.awaitText("#detail", "This lease has expired");
        browser.awaitText("#leases", "There are no leases.");
    }

    @Test
    void theHistoryShowsEveryVersionAndARestoreOverwritesNoOther() throws Exception {
        data.put("/versions", "one");
        data.put("/versions", "two");
        visit("keys?key=/versions&history=yes");
        browser.clickOn("#history li:nth-child(2) summary");
        browser.click("Restore this version");
        browser.awaitText("dialog", "This writes the value");
        data.put("/versions", "three");
        browser.awaitText("#history", "version 3");
        browser.click("Restore");
        browser.awaitText("#detail", "someone else has changed this key");
        assertThat(data.get("/versions")).isEqualTo("three");

        browser.click("Restore this version");
        browser.click("Restore");
        browser.awaitText("#history", "version 4");
        browser.awaitText("#value", "one");
        browser.screenshot("history");
    }

    @Test
    void aCopyHasTheValueThatIsShown() throws Exception {
        data.put("/original", "old");
        visit("keys?key=/original");
        browser.click("Copy");
        data.put("/original", "new");
        browser.awaitText("#value", "new");
        browser.click("Create copy");
        browser.awaitText("#detail", "Copied to");
        assertThat(data.get("/original-copy")).isEqualTo("new");
    }

    @Test
    void aMeasurementSaysWhenKeysHaveChangedSince() throws Exception {
        visit("space?measure=yes");
        browser.awaitText("main", "Measured");
        assertThat(browser.text("main")).doesNotContain("Keys have changed since");
        data.put("/measured", "");
        browser.awaitText("main", "Keys have changed since");
    }

    @Test
    void aPreviewEndsBetweenTwoCharacters() throws Exception {
        visit("keys?watch=yes&under=/cut");
        browser.awaitText("main", "Watching.");
        data.put("/cut", "x" + "\u00e2\u0082\u00ac".repeat(50));
        browser.awaitText("#events", "x" + "€".repeat(39) + "…");
    }

    @Test
    void aSecondCompactionSaysThatNothingIsLeft() throws Exception {
        data.put("/compacted", "");
        visit("space");
        for (String outcome : List.of("Compacted to revision", "There is nothing to compact")) {
            browser.click("Compact");
            browser.click("Compact history");
            browser.awaitText("#outcome", outcome);
        }
    }
}
