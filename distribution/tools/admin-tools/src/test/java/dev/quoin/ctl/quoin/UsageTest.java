package dev.quoin.ctl.quoin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.client.Client;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.SystemEtcd;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("ci")
class UsageTest {
    @Test
    void countsARunningAndAStoppedMemberAlike(@TempDir Path data) throws IOException {
        SystemEtcd.assumeInstalled();
        String table;
        try (Server etcd = SystemEtcd.start(data);
                Client client = Client.builder().endpoints(etcd.endpoint()).build()) {
            client.put("/a/b/1", "1234").join();
            client.put("/a/b/1", "12").join();
            client.put("/a/b/2", "1").join();
            client.delete("/a/b/2").join();
            client.put("/a/c/1", "").join();
            client.put("x\033", "1").join();
            table = run(0, "usage", "--endpoints=" + etcd.endpoint());
            assertThat(run(1, "usage", "--data-dir=" + data)).contains("--endpoints");
        }
        assertThat(table.lines().map(line -> line.replaceAll("  +", "|")))
                .containsExactly(
                        "PREFIX|KEYS|SIZE|REVISIONS|SIZE WITH HISTORY",
                        "/a/b/|1|8 B|4|31 B",
                        "/a/c/|1|6 B|1|6 B",
                        "x\\x1b|1|3 B|1|3 B",
                        "total|3|17 B|6|40 B");
        assertThat(run(0, "usage", "--data-dir=" + data)).isEqualTo(table);
        assertThat(run(0, "usage", "--data-dir=" + data, "--top=1")).contains("(2 more)");
        assertThat(run(0, "usage", "--data-dir=" + data, "--prefix=/a", "--depth=1", "-w", "json"))
                .contains("{\"prefix\":\"/a/c/\",\"keys\":1,\"bytes\":6,\"revisions\":1,\"historyBytes\":6}");
    }

    private static String run(int status, String... arguments) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        assertThat(Quoin.commandLine().setOut(writer).setErr(writer).execute(arguments))
                .as(output::toString)
                .isEqualTo(status);
        return output.toString();
    }
}
