package dev.quoin.archiver.bucket;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.azure.core.util.BinaryData;
import com.azure.core.util.Context;
import com.azure.storage.blob.BlobContainerClient;
import com.azure.storage.blob.BlobServiceClientBuilder;
import com.azure.storage.blob.models.BlobErrorCode;
import com.azure.storage.blob.models.BlobItem;
import com.azure.storage.blob.models.BlobRequestConditions;
import com.azure.storage.blob.models.BlobStorageException;
import com.azure.storage.blob.models.ListBlobsOptions;
import com.azure.storage.blob.options.BlockBlobSimpleUploadOptions;
import com.azure.storage.blob.specialized.BlobInputStream;
import com.azure.storage.blob.specialized.BlockBlobClient;
import com.azure.storage.common.StorageSharedKeyCredential;
import com.azure.storage.common.policy.RequestRetryOptions;
import com.azure.storage.common.policy.RetryPolicyType;
import com.google.common.base.Strings;
import dev.quoin.archiver.store.ConflictException;
import dev.quoin.archiver.store.RefusedException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import reactor.core.Exceptions;

/** A container of Azure Blob Storage. */
public final class AzureStore implements Bucket {
    private static final int ATTEMPTS_MAX = 4;

    private final BlobContainerClient container;

    private AzureStore(BlobServiceClientBuilder service, String name) {
        container = service.httpClient(new AzureTransport())
                .retryOptions(new RequestRetryOptions(
                        RetryPolicyType.EXPONENTIAL,
                        ATTEMPTS_MAX,
                        Duration.ofMinutes(5),
                        Duration.ofMillis(200),
                        Duration.ofSeconds(5),
                        null))
                .buildClient()
                .getBlobContainerClient(name);
    }

    /** With an account key in Base64. */
    public static AzureStore open(String container, String endpoint, String account, String key) {
        return new AzureStore(
                new BlobServiceClientBuilder()
                        .endpoint(endpoint)
                        .credential(new StorageSharedKeyCredential(account, key)),
                container);
    }

    /** With the variables that Azure's command line reads. */
    static AzureStore ambient(String container, String endpoint, Map<String, String> environment)
            throws RefusedException {
        String connection = environment.getOrDefault("AZURE_STORAGE_CONNECTION_STRING", "");
        String account = environment.getOrDefault("AZURE_STORAGE_ACCOUNT", "");
        String key = environment.getOrDefault("AZURE_STORAGE_KEY", "");
        try {
            if (!connection.isEmpty()) {
                BlobServiceClientBuilder service = new BlobServiceClientBuilder().connectionString(connection);
                return new AzureStore(endpoint.isEmpty() ? service : service.endpoint(endpoint), container);
            }
            if (!account.isEmpty() && !key.isEmpty()) {
                String url = endpoint.isEmpty() ? "https://" + account + ".blob.core.windows.net" : endpoint;
                return open(container, url, account, key);
            }
        } catch (RuntimeException e) {
            // The SDK's message may quote the key.
            throw new RefusedException("the variables AZURE_STORAGE_* are not valid");
        }
        throw new RefusedException(
                "Azure needs AZURE_STORAGE_CONNECTION_STRING, or AZURE_STORAGE_ACCOUNT and AZURE_STORAGE_KEY");
    }

    @Override
    public void put(String key, InputStream content) throws IOException {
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
    public String replace(String key, byte[] content, String version) throws IOException {
        BlobRequestConditions condition = version.isEmpty()
                ? new BlobRequestConditions().setIfNoneMatch("*")
                : new BlobRequestConditions().setIfMatch(version);
        try {
            return Strings.nullToEmpty(container
                    .getBlobClient(key)
                    .getBlockBlobClient()
                    .uploadWithResponse(
                            new BlockBlobSimpleUploadOptions(BinaryData.fromBytes(content))
                                    .setRequestConditions(condition),
                            null,
                            Context.NONE)
                    .getValue()
                    .getETag());
        } catch (RuntimeException e) {
            boolean conflict = e instanceof BlobStorageException refusal
                    && (BlobErrorCode.CONDITION_NOT_MET.equals(refusal.getErrorCode())
                            || BlobErrorCode.BLOB_ALREADY_EXISTS.equals(refusal.getErrorCode())
                            || BlobErrorCode.BLOB_NOT_FOUND.equals(refusal.getErrorCode()));
            throw conflict ? new ConflictException(key) : failure(e);
        }
    }

    @Override
    public Versioned getVersioned(String key) throws IOException {
        try {
            BlobInputStream content = container.getBlobClient(key).openInputStream();
            return new Versioned(
                    content, Strings.nullToEmpty(content.getProperties().getETag()));
        } catch (RuntimeException e) {
            if (e instanceof BlobStorageException refusal
                    && BlobErrorCode.BLOB_NOT_FOUND.equals(refusal.getErrorCode())) {
                throw new FileNotFoundException(container.getBlobContainerName() + "/" + key + " does not exist");
            }
            throw failure(e);
        }
    }

    @Override
    public void list(String prefix, Consumer<String> each) throws IOException {
        try {
            for (BlobItem blob : container.listBlobs(new ListBlobsOptions().setPrefix(prefix), null)) {
                each.accept(blob.getName());
            }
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
