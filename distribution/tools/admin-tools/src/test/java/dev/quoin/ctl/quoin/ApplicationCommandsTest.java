package dev.quoin.ctl.quoin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.client.Client;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.SystemEtcd;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code quoin config} and {@code quoin singleton} on keys that the test writes. The first of them has revision 2. */
@Tag("ci")
final class ApplicationCommandsTest {
    private Server etcd;
    private Client client;

    @BeforeEach
    void start(@TempDir Path data) throws IOException {
        SystemEtcd.assumeInstalled();
        etcd = SystemEtcd.start(data, "--heartbeat-interval=10", "--election-timeout=100");
        client = Client.builder().endpoints(etcd.endpoint()).build();
    }

    @AfterEach
    void stop() {
        client.close();
        etcd.close();
    }

    private void put(String key, String value) {
        client.put("/quoin/" + key, value.replace('\'', '"')).join();
    }

    private List<String> run(String line) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        String[] arguments = (line + " --endpoints=" + etcd.endpoint()).split(" ");
        assertThat(Quoin.commandLine().setOut(writer).setErr(writer).execute(arguments))
                .as(output::toString)
                .isZero();
        return output.toString().lines().map(row -> row.replaceAll("  +", "|")).toList();
    }

    @Test
    void listsCandidatesByAgeWithOrWithoutAName() {
        assertThat(run("singleton list")).containsExactly("No group has a candidate under /quoin/singleton/");
        put("singleton/jobs/b", "old");
        put("singleton/jobs/a", "new\033");
        put("singleton/cron/c", "only");
        assertThat(run("singleton list"))
                .containsExactly(
                        "GROUP|ROLE|FRAMEWORK|UUID|TOKEN",
                        "cron|leader|-|only|4",
                        "jobs|leader|-|old|2",
                        "jobs|candidate|-|new\\x1b|3");
        assertThat(run("singleton list --prefix=/quoin/singleton"))
                .containsExactly("No group has a candidate under /quoin/singleton");
        assertThat(run("singleton list -w json").get(0))
                .startsWith(
                        "{\"groups\":{\"cron\":[{\"leader\":true,\"framework\":\"\",\"uuid\":\"only\",\"token\":4,");
    }

    @Test
    void comparesEachReportWithTheKeys() {
        put("config/a", "{}");
        assertThat(run("config status"))
                .endsWith("a|2|-|-|unknown")
                .first()
                .asString()
                .contains("no framework");
        put("config/b", "{}");
        put("config/c", "{}");
        put("config-status/1", """
                {'framework': '1@x', 'prefix': '/quoin/config/', 'problem': 'too large', 'configurations': [
                 {'pid': 'a', 'seen': 2, 'revision': 1, 'state': 'refused', 'reason': 'bad'},
                 {'pid': 'b', 'seen': 1, 'revision': 1, 'state': 'applied', 'reason': ''},
                 {'pid': 'd', 'seen': 1, 'revision': 1, 'state': 'applied', 'reason': ''}]}""");
        put("config-status/2", "{'framework': 'other', 'prefix': '/other/', 'problem': '', 'configurations': []}");
        put("config-status/3", "{'framework': 'x', 'prefix': '', 'problem': '', 'configurations': [null]}");
        put("config-status/4", "[");
        assertThat(run("config status"))
                .containsExactly(
                        "quoin: 1@x applies no changes: too large",
                        "quoin: ignored \"/quoin/config-status/3\": it is not a framework's report",
                        "quoin: ignored \"/quoin/config-status/4\": it is not a framework's report",
                        "PID|LATEST|FRAMEWORK|REVISION|STATE",
                        "a|2|1@x|1|refused: bad",
                        "b|3|1@x|1|pending",
                        "c|4|1@x|-|pending",
                        "d|deleted|1@x|1|pending");
        assertThat(run("config status -w json"))
                .last()
                .asString()
                .contains("{\"pid\":\"a\",\"latest\":2,\"framework\":\"1@x\",\"uuid\":\"1\",\"revision\":1,");
    }
}
