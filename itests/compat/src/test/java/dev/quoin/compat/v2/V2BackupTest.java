package dev.quoin.compat.v2;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.compat.Embedded;
import dev.quoin.itests.support.Etcdutl;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Server.Kind;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A v2 backup of a member that was not shut down holds its last write. */
@Tag("long")
class V2BackupTest {

    @Test
    void backupsOfARunningAndOfAKilledMemberHoldTheLastWrite(@TempDir Path directory) throws Exception {
        Path data = directory.resolve("data");
        Path running = directory.resolve("running");
        Path killed = directory.resolve("killed");
        try (Server quoin = Server.start(Kind.QUOIN, data, "--enable-v2")) {
            V2Client client = V2Client.of(quoin);
            client.ok("PUT", "/v2/keys/last", "value=running");
            assertThat(new V2Etcdctl(quoin.endpoint()).run("backup --data-dir " + data + " --backup-dir " + running))
                    .startsWith("0 ");
            client.ok("PUT", "/v2/keys/last", "value=killed");
            quoin.kill();
        }
        assertThat(Etcdutl.run("backup", "--with-v3=false", "--data-dir=" + data, "--backup-dir=" + killed)
                        .status())
                .isZero();

        etcdsToolFailsWithV3AndNoMemberStartsOnWhatItLeaves(data, directory.resolve("failed"));

        assertThat(lastValue(Kind.QUOIN, running)).contains("\"value\":\"running\"");
        assertThat(lastValue(Kind.ETCD, killed)).contains("\"value\":\"killed\"");
    }

    private static void etcdsToolFailsWithV3AndNoMemberStartsOnWhatItLeaves(Path data, Path backup) throws Exception {
        assertThat(new V2Etcdctl("http://127.0.0.1:1")
                        .run("backup --with-v3 --data-dir " + data + " --backup-dir " + backup))
                .startsWith("1 ");
        try (Server server = Server.launch(Kind.QUOIN, backup, Map.of(), "--force-new-cluster")) {
            assertThat(server.process().waitFor(2, TimeUnit.MINUTES)).isTrue();
            assertThat(server.log()).contains("as after a backup that failed");
        }
    }

    private static String lastValue(Kind kind, Path backup) throws Exception {
        try (Server server = Embedded.start(kind, backup, "--enable-v2", "--force-new-cluster")) {
            return V2Client.of(server).get("/v2/keys/last?quorum=true").body();
        }
    }
}
