package dev.quoin.archiver.follow;

import dev.quoin.archiver.bucket.Vendor;
import dev.quoin.archiver.store.ArchiveFolder;
import dev.quoin.archiver.store.ArchiveStore;
import dev.quoin.itests.support.Seeded;
import dev.quoin.itests.support.http.MockBucket;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The {@link OutageScenario} with each vendor's SDK and a write-once mock of its store, and the {@link DeletionScenario}. */
class BucketFaultsTest {

    @Seeded(count = 1)
    @Tag("ci")
    void everyRevisionCanBeExportedAfterFaultsAtAnyRequest(long seed, @TempDir Path directory) throws Exception {
        Random seeds = new Random(seed);
        for (Vendor vendor : Vendor.values()) {
            try (MockBucket mock = vendor.mock()) {
                mock.writeOnce = true;
                mock.pageSize = 10;
                new OutageScenario(seeds.nextLong(), Duration.ofMillis(250))
                        .run(
                                directory,
                                mock.url(),
                                (url, connection) -> new ArchiveFolder(vendor.open(url, connection), "etcd"));
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void overwrittenAndDeletedArchiveIsRestoredFromVersions(Vendor vendor, @TempDir Path directory) throws Exception {
        AtomicLong seconds = new AtomicLong();
        InstantSource clock = () -> Instant.ofEpochSecond(seconds.incrementAndGet());
        try (MockBucket mock = vendor.mock();
                ArchiveStore store = new ArchiveFolder(vendor.open(mock.url(), Vendor.PATIENT), "etcd")) {
            mock.versionClock = clock;
            mock.pageSize = 25;
            DeletionScenario.run(directory, store, clock);
        }
    }
}
