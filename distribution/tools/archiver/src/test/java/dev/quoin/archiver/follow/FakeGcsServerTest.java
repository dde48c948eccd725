package dev.quoin.archiver.follow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.archiver.bucket.Vendor;
import dev.quoin.archiver.store.ArchiveFolder;
import dev.quoin.archiver.store.ArchiveStore;
import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Program;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An archive in an emulator of GCS. {@code fake-gcs-server} must be on the path, where {@code itests/verify --full} puts it. */
@Tag("long")
class FakeGcsServerTest {

    @Test
    void overwrittenAndDeletedArchiveIsRestoredFromVersions(@TempDir Path directory) throws Exception {
        int port = Ports.free();
        String url = "http://127.0.0.1:" + port;
        ProcessBuilder command = new ProcessBuilder(
                "fake-gcs-server",
                "-backend=memory",
                "-scheme=http",
                "-host=127.0.0.1",
                "-port=" + port,
                "-external-url=" + url);
        try (Program server = Program.start(command, directory.resolve("server.log"));
                ArchiveStore store = new ArchiveFolder(Vendor.GCS.open(url, Vendor.PATIENT), "etcd")) {
            server.await("the emulator to serve", () -> Http.succeeds(url + "/storage/v1/b"));
            Http.send("POST", url + "/storage/v1/b", "{\"name\":\"backups\",\"versioning\":{\"enabled\":true}}");
            DeletionScenario.run(directory, store, InstantSource.system());
            assertThat(store.asOf("", Instant.now()).list()).isEmpty();
        }
    }
}
