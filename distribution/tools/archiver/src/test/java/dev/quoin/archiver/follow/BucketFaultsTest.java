package dev.quoin.archiver.follow;

import dev.quoin.archiver.bucket.Vendor;
import dev.quoin.archiver.store.ArchiveFolder;
import dev.quoin.itests.support.Seeded;
import dev.quoin.itests.support.http.MockBucket;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** The {@link OutageScenario} with each vendor's SDK and a write-once mock of its store. */
class BucketFaultsTest {

    @Seeded(count = 1)
    @Tag("ci")
    void everyRevisionCanBeExportedAfterFaultsAtAnyRequest(long seed, @TempDir Path directory) throws Exception {
        Random seeds = new Random(seed);
        for (Vendor vendor : Vendor.values()) {
            try (MockBucket mock = vendor.mock()) {
                mock.writeOnce = true;
                mock.pageSize = 10;
                new OutageScenario(seeds.nextLong())
                        .run(
                                directory,
                                mock.url(),
                                (url, connection) -> new ArchiveFolder(vendor.open(url, connection), "etcd"));
            }
        }
    }
}
