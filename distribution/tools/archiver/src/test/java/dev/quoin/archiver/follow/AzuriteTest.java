package dev.quoin.archiver.follow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.archiver.bucket.Bucket;
import dev.quoin.archiver.bucket.Vendor;
import dev.quoin.archiver.store.ArchiveFolder;
import dev.quoin.archiver.store.ArchiveStore;
import dev.quoin.archiver.store.ConflictException;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Seeded;
import dev.quoin.itests.support.http.FaultRelay;
import dev.quoin.itests.support.http.FaultRelay.Fault;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** An archive in Microsoft's emulator. {@code azurite-blob} must be on the path, where {@code itests/verify --full} puts it. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("long")
class AzuriteTest {
    private Program azurite;
    private String url;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        String port = Integer.toString(Ports.free());
        url = "http://127.0.0.1:" + port;
        ProcessBuilder command = new ProcessBuilder(
                "azurite-blob",
                "--blobHost",
                "127.0.0.1",
                "--blobPort",
                port,
                "--disableTelemetry",
                "--inMemoryPersistence",
                "--skipApiVersionCheck",
                "--silent");
        command.directory(directory.toFile()).environment().put("AZURITE_ACCOUNTS", "account:hunter2=");
        azurite = Program.start(command, directory.resolve("azurite.log"));
        azurite.awaitLine("successfully listens");
        Vendor.createAzureContainer(url);
    }

    @AfterAll
    void stop() {
        azurite.close();
    }

    @Seeded(count = 1)
    void everyRevisionCanBeExportedAfterFaultsAtAnyRequest(long seed, @TempDir Path directory) throws Exception {
        new OutageScenario(seed, Duration.ofSeconds(1))
                .run(
                        directory,
                        url,
                        (server, connection) ->
                                new ArchiveFolder(Vendor.AZURE.open(server, connection), "seed" + seed));
    }

    @Test
    void largeFileOutlivesAStalledUploadAndACutDownload() throws IOException {
        byte[] large = new byte[Bucket.PART_BYTES + 12_345];
        new Random(1).nextBytes(large);
        try (FaultRelay relay = new FaultRelay(url);
                ArchiveStore store = Vendor.AZURE.open(relay.url(), Vendor.connection(Duration.ofSeconds(10)))) {
            relay.once(Fault.STALL_REQUEST, head -> true);
            store.put("db", new ByteArrayInputStream(large));
            relay.once(Fault.CUT_RESPONSE, head -> true);
            try (InputStream content = store.get("db")) {
                assertThat(Arrays.mismatch(content.readAllBytes(), large)).isEqualTo(-1);
            }
            assertThatThrownBy(() -> store.replace("db", new byte[1], ArchiveStore.NO_VERSION))
                    .isInstanceOf(ConflictException.class);
        }
    }

    /** Azurite keeps no versions, like an account whose blobs were written before versioning was turned on. */
    @Test
    void blobWithoutVersionsCountsFromItsLastChange() throws IOException {
        try (ArchiveStore store = Vendor.AZURE.open(url, Vendor.PATIENT)) {
            store.put("plain", new ByteArrayInputStream(new byte[] {7}));
            assertThat(store.asOf("plain", Instant.EPOCH).list()).isEmpty();
            try (InputStream content = store.asOf("plain", Instant.now()).get("plain")) {
                assertThat(content).hasBinaryContent(new byte[] {7});
            }
        }
    }
}
