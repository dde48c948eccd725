package dev.quoin.embedded;

import static dev.quoin.embedded.Host.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.SystemEtcd;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code SafeDefaultsScenariosTest} has the stores that keep etcd's default. */
@Tag("ci")
class DefaultRetentionTest extends ClusterFixture {
    @Test
    void aStoreThatIsFoundedHereCompactsWhenItIsFullAlsoAfterARestore() throws Exception {
        SystemEtcd.assumeInstalled();
        Path snapshot = directory.resolve("snapshot");
        try (EmbeddedMember founder = ready(host.smallMember("a"))) {
            await(founder.client().put("k", "first"));
            Program.output("etcdctl", "--endpoints=" + founder.clientUrls().get(0), "snapshot", "save", snapshot);
        }
        Program.output("etcdctl", "snapshot", "restore", snapshot, "--data-dir=" + directory.resolve("b"));
        EmbeddedMember restored = ready(host.smallMember("b").flags("--quota-backend-bytes=100000"));
        assertThat(Host.value(restored, "k")).isEqualTo("first");

        Await.until(
                "the store is full",
                () -> await(restored.client().put("k", "x".repeat(20_000)).handle((done, failure) -> failure != null)));

        awaitLog("compacting all of its history");
        awaitLog("disarming alarm NOSPACE");
    }
}
