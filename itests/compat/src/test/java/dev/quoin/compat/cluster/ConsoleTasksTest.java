package dev.quoin.compat.cluster;

import static com.google.gson.JsonParser.parseString;
import static dev.quoin.compat.cluster.Browser.ENTER;
import static dev.quoin.compat.cluster.Browser.patiently;
import static dev.quoin.compat.cluster.ConsoleData.base64;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Distribution;
import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** Tasks that an operator finishes in the console, or with the commands that it shows. */
@Tag("long")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class ConsoleTasksTest extends ConsoleFixture {

    @Override
    void configure(Server server) throws IOException {
        Path keys = Files.writeString(directory.resolve("the keys"), "current = k1\nk1 = " + base64("k".repeat(32)));
        server.flags("--quota-backend-bytes=" + (4 << 20), "--auto-compaction-retention=0")
                .flags("--encryption-key-file=" + keys);
    }

    @Test
    @Order(1)
    void getsOutOfAStoreThatManySmallKeysHaveFilled() throws Exception {
        data.put("/kept", "yes");
        data.putEmptyKeys("/many/", 17_000);
        String value = base64("x".repeat(20_000));
        int more = 0;
        while (put("/many/large" + more, value).statusCode() == 200) {
            more++;
        }
        visit("cluster");
        browser.awaitText("#health", "the alarm NOSPACE is active on m1");
        assertThat(member.tryQuoin("status").text()).contains("the alarm NOSPACE is active on m1");
        browser.click("Space");
        browser.awaitText("#database", "The alarm NOSPACE is active on m1.", "Defragment this member.");
        // A member takes a small write as long as it fits.
        while (disarm().contains("accepted a write")) {
            while (put("/many/large" + more, base64("x".repeat(100))).statusCode() == 200) {
                more++;
            }
        }
        browser.awaitText("#outcome", "The store is still full");
        browser.awaitText("#database", "The alarm NOSPACE is active");
        browser.screenshot("full-store");

        browser.click("Keys page");
        browser.type("prefix", "/many/");
        browser.click("Delete prefix");
        browser.awaitText("dialog", "several transactions");
        browser.clickOn("dialog .danger");
        browser.awaitText("#outcome .good", "Deleted 17,");
        browser.click("Space");
        browser.click("Compact");
        browser.click("Compact history");
        browser.awaitText("#outcome", "Compacted to revision");
        browser.click("Defragment");
        browser.click("Defragment member");
        browser.awaitText("#outcome", "Done.");
        assertThat(disarm()).contains("accepted a write");
        browser.awaitText("#database", "No alarm is active.");
        assertThat(put("/after", value).statusCode()).isEqualTo(200);
        Map<String, ?> all = Map.of("key", base64("\0"), "range_end", base64("\0"), "count_only", true);
        assertThat(data.v3("kv/range", all).get("count").getAsInt()).isEqualTo(2);
    }

    @Test
    @Order(2)
    void startsALearnerWithWhatThePageShowsAndMakesItTheLeader() throws Exception {
        String clientUrl = "http://127.0.0.1:" + Ports.free();
        data.lease(7);
        visit("cluster");
        browser.awaitText("#members", "leader");
        browser.click("Add a member");
        browser.type("member-name", "m2");
        browser.type("peer-url", "https://far.test:2380" + ENTER);
        browser.awaitText("#outcome", "write the peer URL with http,");
        browser.type("peer-url", "http://far.test:2380" + ENTER);
        browser.awaitText("dialog", "Another machine cannot reach m1");
        browser.click("Cancel");
        browser.type("peer-url", "http://127.0.0.1:" + Ports.free());
        browser.type("client-url", "http://localhost:" + member.clientPort() + ENTER);
        browser.awaitText("#outcome", "m1 uses 127.0.0.1:" + member.clientPort(), "Type a client URL");
        browser.type("client-url", clientUrl.replace("http:", "https:") + ENTER);
        browser.awaitText("#outcome", "this member has no TLS for clients");
        browser.type("client-url", clientUrl);
        browser.type("member-name", "m1" + ENTER);
        browser.awaitText("#outcome", "has a member m1 already");
        browser.type("member-name", "m2" + ENTER);
        browser.awaitText("dialog", "This adds m2");
        assertThat(browser.text("dialog")).doesNotContain("Another machine");
        browser.click("Add member");
        browser.awaitText(".start", "Start m2");
        browser.click("Add");
        browser.awaitText("#outcome", "has a member m2 already");
        browser.reload();
        browser.awaitText(".start pre", "--name=m2", "--quota-backend-bytes=4194304", "--auto-compaction-retention=0");
        assertThat(browser.text(".start pre")).doesNotContain("--election-timeout", "--max-", "--tls-", "--auth-");
        browser.screenshot("learner");

        try (Program learner = run(browser.text(".start pre"))) {
            learner.await("its console", () -> Http.succeeds(clientUrl + "/console/api/session"));
            browser.open(clientUrl + "/console/#keys?key=/kept");
            browser.awaitText("#value", "yes");
            String flags = Http.get(clientUrl + "/console/api/flags");
            assertThat(flags).contains("--encryption-key-file");
            assertThat(parseString(flags)).isEqualTo(parseString(member.page("/console/api/flags")));
            for (String page : List.of("Leases", "Access", "Cluster")) {
                browser.click(page);
                browser.awaitText("nav [aria-current]", page);
                browser.awaitText("main", "This member is a learner");
                assertThat(browser.text("main")).doesNotContain("rpc");
            }
            visit("cluster");
            browser.clickOn("[aria-label='Promote: m2']");
            browser.click("Promote learner");
            browser.awaitText("#outcome", "m2 is a voter.");
            browser.clickOn("[aria-label='Make leader: m2']");
            browser.click("Move the leader");
            browser.awaitText("#members tr:has(strong)", "m2");

            // The follower forwards a renewal to the leader's peer URL.
            assertThat(data.v3("lease/keepalive", Map.of("ID", 7)).toString()).contains("\"TTL\":\"3600\"");
            assertThat(browser.text("#health")).doesNotContain("peer URL");
            listsAPeerUrlThatDoesNotAnswer();
        }
    }

    private void listsAPeerUrlThatDoesNotAnswer() throws Exception {
        String wrong = "http://127.0.0.1:" + Ports.free();
        String leader = data.v3("maintenance/status", Map.of()).get("leader").getAsString();
        data.v3("cluster/member/update", Map.of("ID", leader, "peerURLs", List.of(wrong)));
        String problem = "m2 does not answer at its peer URL " + wrong;
        browser.awaitText("#health", problem);
        assertThat(browser.text("#health")).doesNotContain("Healthy.");
        assertThat(member.tryQuoin("status").text()).contains(problem);
        browser.screenshot("peer-url");
    }

    /** Runs a command line in an empty directory that has only {@code bin/etcd}. */
    private Program run(String commandLine) throws IOException {
        Path bin = Files.createDirectories(directory.resolve("machine/bin"));
        Files.createSymbolicLink(
                bin.resolve("etcd"), Distribution.program("etcd").toAbsolutePath());
        ProcessBuilder shell = new ProcessBuilder("sh", "-c", "exec " + commandLine)
                .directory(bin.getParent().toFile());
        shell.environment().put("QUOIN_SHARE_CLASSES", "use");
        return Program.start(shell, directory.resolve("learner.log"));
    }

    private String disarm() throws Exception {
        browser.script("document.getElementById('outcome').replaceChildren()");
        browser.click("Disarm alarms");
        browser.click("Disarm");
        return patiently().until(() -> browser.text("#outcome"), text -> !text.isEmpty());
    }

    private HttpResponse<String> put(String key, String value) throws IOException {
        String body = "{\"key\": \"" + base64(key) + "\", \"value\": \"" + value + "\"}";
        return Http.send("POST", member.endpoint() + "/v3/kv/put", body);
    }
}
