package dev.quoin.archiver.bucket;

import com.azure.storage.blob.BlobServiceClientBuilder;
import com.azure.storage.common.StorageSharedKeyCredential;
import com.google.auth.oauth2.AccessToken;
import com.google.auth.oauth2.GoogleCredentials;
import dev.quoin.common.http.OutboundHttp;
import dev.quoin.itests.support.http.MockAzure;
import dev.quoin.itests.support.http.MockBucket;
import dev.quoin.itests.support.http.MockGcs;
import dev.quoin.itests.support.http.MockS3;
import java.time.Duration;
import java.util.Map;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;

/** Each kind of bucket with its mock. */
public enum Vendor {
    S3,
    GCS,
    AZURE;

    /** Never times out in a test, and retries at once. */
    public static final BucketConnection PATIENT = connection(Duration.ofMinutes(2));

    public static BucketConnection connection(Duration idleTimeout) {
        return new BucketConnection(new OutboundHttp(Map.of(), idleTimeout), Duration.ofMillis(1));
    }

    /** Creates the container that {@link #AZURE} opens, in an emulator. */
    public static void createAzureContainer(String url) {
        new BlobServiceClientBuilder()
                .endpoint(url + "/account")
                .credential(new StorageSharedKeyCredential("account", "hunter2="))
                .httpClient(new AzureTransport(PATIENT.http()))
                .buildClient()
                .createBlobContainer(MockBucket.BUCKET);
    }

    public MockBucket mock() {
        return switch (this) {
            case S3 -> new MockS3();
            case GCS -> new MockGcs();
            case AZURE -> new MockAzure();
        };
    }

    public Bucket open(String url, BucketConnection connection) {
        return switch (this) {
            case S3 ->
                S3Store.open(
                        MockBucket.BUCKET,
                        url,
                        true,
                        "eu-west-3",
                        AwsBasicCredentials.create("ID", "hunter2"),
                        connection);
            case GCS ->
                GcsStore.open(
                        MockBucket.BUCKET,
                        url,
                        GoogleCredentials.create(AccessToken.newBuilder()
                                .setTokenValue("hunter2")
                                .build()),
                        connection);
            case AZURE -> AzureStore.open(MockBucket.BUCKET, url + "/account", "account", "hunter2=", connection);
        };
    }
}
