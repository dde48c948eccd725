package dev.quoin.operator.storage;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.azure.core.util.BinaryData;
import com.azure.storage.blob.BlobContainerClient;
import com.azure.storage.blob.BlobServiceClientBuilder;
import com.azure.storage.blob.models.BlobErrorCode;
import com.azure.storage.blob.models.BlobItem;
import com.azure.storage.blob.models.BlobStorageException;
import com.azure.storage.blob.models.ListBlobsOptions;
import com.azure.storage.blob.specialized.BlockBlobClient;
import com.azure.storage.common.StorageSharedKeyCredential;
import com.azure.storage.common.policy.RequestRetryOptions;
import com.azure.storage.common.policy.RetryPolicyType;
import dev.quoin.operator.runtime.SecretData;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import reactor.core.Exceptions;

/** A container of Azure Blob Storage. */
final class AzureStore implements BackupStore {
    private static final int ATTEMPTS_MAX = 4;

    private final BlobContainerClient container;

    private AzureStore(BlobContainerClient container) {
        this.container = container;
    }

    static AzureStore open(Location location, SecretData secret) throws IOException {
        String account = secret.required("storage-account");
        String key = secret.required("storage-key");
        if (!account.matches("[a-z0-9]{3,24}")) {
            throw secret.problem("has a storage-account that is not 3 to 24 lower-case letters and digits");
        }
        if (!key.matches("[A-Za-z0-9+/]+={0,2}") || key.length() % 4 != 0) {
            throw secret.problem("has a storage-key that is not an account key in Base64");
        }
        return new AzureStore(new BlobServiceClientBuilder()
                .endpoint(location.endpoint().isEmpty() ? endpoint(secret) : location.endpoint())
                .credential(new StorageSharedKeyCredential(account, key))
                .httpClient(new AzureTransport())
                .retryOptions(new RequestRetryOptions(
                        RetryPolicyType.EXPONENTIAL,
                        ATTEMPTS_MAX,
                        Duration.ofMinutes(5),
                        Duration.ofMillis(200),
                        Duration.ofSeconds(5),
                        null))
                .buildClient()
                .getBlobContainerClient(location.bucket()));
    }

    static String endpoint(SecretData secret) throws IOException {
        String domain =
                switch (secret.optional("cloud").toLowerCase(Locale.ROOT)) {
                    case "", "azurepubliccloud", "azurecloud" -> "core.windows.net";
                    case "azurechinacloud" -> "core.chinacloudapi.cn";
                    case "azureusgovernmentcloud", "azureusgovernment" -> "core.usgovcloudapi.net";
                    default ->
                        throw secret.problem(
                                "has a cloud that is not AzurePublicCloud, AzureChinaCloud or AzureUSGovernmentCloud");
                };
        return "https://" + secret.required("storage-account") + ".blob." + domain;
    }

    @Override
    public void put(String key, InputStream content, long size) throws IOException {
        try {
            BlockBlobClient blob = container.getBlobClient(key).getBlockBlobClient();
            List<String> blocks = new ArrayList<>();
            for (byte[] bytes = content.readNBytes(PART_BYTES);
                    bytes.length > 0;
                    bytes = content.readNBytes(PART_BYTES)) {
                String id = Base64.getEncoder()
                        .encodeToString(UUID.randomUUID().toString().getBytes(UTF_8));
                blob.stageBlock(id, BinaryData.fromBytes(bytes));
                blocks.add(id);
            }
            blob.commitBlockList(blocks, true);
        } catch (RuntimeException e) {
            throw failure(e);
        }
    }

    @Override
    public InputStream get(String key) throws IOException {
        try {
            return container.getBlobClient(key).openInputStream();
        } catch (RuntimeException e) {
            if (e instanceof BlobStorageException refusal
                    && BlobErrorCode.BLOB_NOT_FOUND.equals(refusal.getErrorCode())) {
                throw new FileNotFoundException(container.getBlobContainerName() + "/" + key + " does not exist");
            }
            throw failure(e);
        }
    }

    @Override
    public List<String> list(String prefix) throws IOException {
        try {
            List<String> keys = new ArrayList<>();
            for (BlobItem blob : container.listBlobs(new ListBlobsOptions().setPrefix(prefix), null)) {
                BackupStore.collect(keys, blob.getName());
            }
            return keys;
        } catch (RuntimeException e) {
            throw failure(e);
        }
    }

    @Override
    public void delete(String key) throws IOException {
        try {
            container.getBlobClient(key).deleteIfExists();
        } catch (RuntimeException e) {
            throw failure(e);
        }
    }

    /** The body of a refusal can quote the request's signature, so only its code is reported. */
    private IOException failure(RuntimeException e) {
        String reason = e instanceof BlobStorageException refusal
                ? "HTTP " + refusal.getStatusCode() + " " + refusal.getErrorCode()
                : Exceptions.unwrap(e).toString();
        return new IOException("Azure container " + container.getBlobContainerName() + ": " + reason, e);
    }
}
