package dev.quoin.archiver.bucket;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.auth.oauth2.GoogleCredentials;
import dev.quoin.archiver.store.ArchiveStore;
import dev.quoin.archiver.store.ConflictException;
import dev.quoin.itests.support.http.FaultRelay;
import dev.quoin.itests.support.http.FaultRelay.Fault;
import dev.quoin.itests.support.http.MockBucket;
import java.io.ByteArrayInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Single faults at chosen requests. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class BucketTest {
    private static final byte[] CONTENT = "0123456789".repeat(100).getBytes(UTF_8);

    private MockBucket mock;
    private FaultRelay relay;
    private Bucket bucket;

    private void open(Vendor vendor) throws IOException {
        mock = vendor.mock();
        relay = new FaultRelay(mock.url());
        bucket = vendor.open(relay.url(), Vendor.PATIENT);
    }

    @AfterEach
    void close() throws IOException {
        bucket.close();
        relay.close();
        mock.close();
    }

    private byte[] read(String key) throws IOException {
        try (InputStream content = bucket.get(key)) {
            return content.readAllBytes();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"S3", "GCS"})
    void downloadResumesAsLongAsItMakesProgress(Vendor vendor) throws IOException {
        open(vendor);
        mock.objects.put("db", CONTENT);
        relay.faults = head -> relay.requests.size() <= 7 ? Fault.CUT_RESPONSE : Fault.NONE;
        assertThat(read("db")).isEqualTo(CONTENT);
        assertThat(relay.requests.get(1)).contains("bytes=500-");

        relay.faults = head -> Fault.CUT_RESPONSE;
        assertThatThrownBy(() -> read("db")).isExactlyInstanceOf(IOException.class);
    }

    @Test
    void azureDownloadResumesAfterTheSdkHasGivenUpOnARange() throws IOException {
        open(Vendor.AZURE);
        byte[] large = new byte[(4 << 20) + 1000];
        new Random(1).nextBytes(large);
        mock.objects.put("db", large);
        relay.once(Fault.FORBID, head -> relay.requests.size() == 2);
        assertThat(Arrays.mismatch(read("db"), large)).isEqualTo(-1);
        assertThat(relay.requests).hasSize(3);
    }

    @ParameterizedTest
    @EnumSource(names = {"S3", "GCS"})
    void downloadNeverMixesTwoVersions(Vendor vendor) throws IOException {
        open(vendor);
        mock.objects.put("db", CONTENT);
        relay.once(Fault.CUT_RESPONSE, head -> true);
        try (InputStream content = bucket.get("db")) {
            mock.objects.put("db", new byte[CONTENT.length]);
            assertThatThrownBy(content::readAllBytes)
                    .isExactlyInstanceOf(IOException.class)
                    .hasMessageContaining("was replaced");
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("ci")
    void writeOnceBucketAcceptsAWriteWhoseResponseIsLostButNoOtherContent(Vendor vendor) throws IOException {
        open(vendor);
        mock.writeOnce = true;
        relay.once(Fault.LOSE_RESPONSE, head -> head.matches("(?s)PUT .*(If-None-Match|blocklist|/session).*"));
        bucket.put("db", new ByteArrayInputStream(CONTENT));
        bucket.put("db", new ByteArrayInputStream(CONTENT));
        assertThatThrownBy(() -> bucket.put("db", new ByteArrayInputStream(new byte[CONTENT.length])))
                .isInstanceOf(IOException.class);
        assertThat(read("db")).isEqualTo(CONTENT);

        relay.once(Fault.LOSE_RESPONSE, head -> head.startsWith("PUT"));
        assertThat(bucket.replace("m", CONTENT, ArchiveStore.NO_VERSION)).isNotEmpty();
        assertThatThrownBy(() -> bucket.replace("m", new byte[1], ArchiveStore.NO_VERSION))
                .isInstanceOf(ConflictException.class);

        bucket.put("empty", InputStream.nullInputStream());
        assertThat(read("empty")).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void uploadWhoseDataNeverArrivesEndsAfterAFewAttempts(Vendor vendor) throws IOException {
        open(vendor);
        relay.faults = head -> head.contains("Content-Length: 1000\r") ? Fault.CUT_REQUEST : Fault.NONE;
        assertThatThrownBy(() -> bucket.put("db", new ByteArrayInputStream(CONTENT)))
                .isInstanceOf(IOException.class);
        assertThat(relay.requests)
                .filteredOn(head -> head.contains("Content-Length: 1000\r"))
                .hasSize(BucketConnection.ATTEMPTS_MAX);
    }

    @ParameterizedTest
    @EnumSource
    void createReplacesNoObject(Vendor vendor) throws IOException {
        open(vendor);
        byte[] earlier = {1};
        mock.objects.put("k", earlier);
        for (int size : new int[] {2, Bucket.PART_BYTES + 1}) {
            assertThatThrownBy(() -> bucket.create("k", new ByteArrayInputStream(new byte[size])))
                    .isInstanceOf(ConflictException.class);
        }
        assertThat(mock.objects.get("k")).isEqualTo(earlier);
    }

    @Test
    void keyWithAControlCharacterDoesNotSpoilAListing() throws IOException {
        open(Vendor.S3);
        List.of("a/\1", "a/b +", "a/c").forEach(key -> mock.objects.put(key, CONTENT));
        assertThat(bucket.list("a/")).containsExactlyElementsOf(mock.objects.keySet());
    }

    @Test
    void uncheckedExceptionOfCredentialsIsAFailureOfTheCall() throws IOException {
        open(Vendor.GCS);
        try (Bucket unrefreshable = GcsStore.open(
                "backups", relay.url(), GoogleCredentials.newBuilder().build(), Vendor.PATIENT)) {
            assertThatThrownBy(unrefreshable::list)
                    .isExactlyInstanceOf(IOException.class)
                    .hasMessageStartingWith("GCS bucket backups");
        }
    }

    @ParameterizedTest
    @EnumSource
    void storeRefusesEveryUploadThatWasDamagedOnItsWay(Vendor vendor) throws IOException {
        open(vendor);
        byte[] large = Arrays.copyOf(CONTENT, Bucket.PART_BYTES + 1);
        bucket.put("intact", new ByteArrayInputStream(large));
        mock.refused = request -> {
            if (request.body.length >= CONTENT.length) {
                request.body[9] ^= 1;
            }
            return false;
        };
        for (byte[] content : List.of(CONTENT, large)) {
            assertThatThrownBy(() -> bucket.put("db", new ByteArrayInputStream(content)))
                    .hasMessageContaining("400");
        }
        assertThatThrownBy(() -> bucket.replace("m", CONTENT, ArchiveStore.NO_VERSION))
                .hasMessageContaining("400");
        assertThat(mock.objects).containsOnlyKeys("intact");
    }

    @ParameterizedTest
    @EnumSource
    void readsTheVersionThatWasCurrentAtEachTime(Vendor vendor) throws IOException {
        open(vendor);
        AtomicLong seconds = new AtomicLong();
        mock.versionClock = () -> Instant.ofEpochSecond(seconds.incrementAndGet());
        String key = "a/b +%41";
        mock.store(key, "first".getBytes(UTF_8));
        mock.store(key, "second".getBytes(UTF_8));
        mock.remove(key);
        mock.store(key, "third".getBytes(UTF_8));
        mock.store("a/later", CONTENT);

        // Azure does not record the time of a deletion.
        List<String> states = List.of("", "first", "second", vendor == Vendor.AZURE ? "second" : "", "third");
        for (int time = 0; time < states.size(); time++) {
            ArchiveStore past = bucket.asOf("a/", Instant.ofEpochSecond(time));
            if (states.get(time).isEmpty()) {
                assertThat(past.list()).isEmpty();
                assertThatThrownBy(() -> past.get(key)).isInstanceOf(FileNotFoundException.class);
            } else {
                assertThat(past.list()).containsExactly(key);
                relay.once(Fault.CUT_RESPONSE, head -> true);
                try (InputStream content = past.get(key)) {
                    assertThat(content).hasContent(states.get(time));
                }
            }
            assertThatThrownBy(() -> past.delete(key)).hasMessageContaining("can only be read");
        }
    }

    @Test
    void earlierStateNamesTheRightsAndTheHeapThatItNeeds() throws IOException {
        open(Vendor.S3);
        Instant time = Instant.EPOCH;
        mock.refused = request -> true;
        assertThatThrownBy(() -> bucket.asOf("", time)).hasMessageContaining("s3:ListBucketVersions");

        BucketAsOf small = new BucketAsOf(bucket, time, 1024);
        small.add(new ObjectApi.Version("a", "1", time, null));
        small.add(new ObjectApi.Version("deleted", "2", time, time));
        assertThatThrownBy(() -> small.add(new ObjectApi.Version("e", "3", time, null)))
                .hasMessageContaining("larger heap");
    }
}
