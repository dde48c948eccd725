package dev.quoin.archiver.bucket;

import static dev.quoin.archiver.bucket.Bucket.PART_BYTES;

import com.azure.core.credential.TokenCredential;
import com.azure.core.exception.ClientAuthenticationException;
import com.azure.core.http.rest.PagedResponse;
import com.azure.core.util.BinaryData;
import com.azure.core.util.Context;
import com.azure.identity.ManagedIdentityCredentialBuilder;
import com.azure.identity.WorkloadIdentityCredentialBuilder;
import com.azure.storage.blob.BlobContainerClient;
import com.azure.storage.blob.BlobServiceClientBuilder;
import com.azure.storage.blob.models.BlobErrorCode;
import com.azure.storage.blob.models.BlobItem;
import com.azure.storage.blob.models.BlobListDetails;
import com.azure.storage.blob.models.BlobProperties;
import com.azure.storage.blob.models.BlobRange;
import com.azure.storage.blob.models.BlobRequestConditions;
import com.azure.storage.blob.models.BlobStorageException;
import com.azure.storage.blob.models.ListBlobsOptions;
import com.azure.storage.blob.options.BlockBlobSimpleUploadOptions;
import com.azure.storage.blob.options.BlockBlobStageBlockOptions;
import com.azure.storage.blob.specialized.BlobInputStream;
import com.azure.storage.blob.specialized.BlockBlobClient;
import com.azure.storage.common.StorageSharedKeyCredential;
import com.azure.storage.common.policy.RequestRetryOptions;
import com.azure.storage.common.policy.RetryPolicyType;
import com.google.common.base.Strings;
import com.google.common.base.Throwables;
import com.google.common.hash.Hashing;
import dev.quoin.archiver.store.ConflictException;
import dev.quoin.archiver.store.RefusedException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.Exceptions;

/** A container of Azure Blob Storage. */
public final class AzureStore implements ObjectApi {

    /** An ID is read as Base64. All of a blob's IDs must be equally long, also those that an earlier release has written. */
    private static final int BLOCK_ID_CHARS = 48;

    private final BlobContainerClient container;

    private AzureStore(BlobServiceClientBuilder service, String name, BucketConnection connection) {
        container = service.httpClient(new AzureTransport(connection.http()))
                .retryOptions(new RequestRetryOptions(
                        RetryPolicyType.EXPONENTIAL,
                        BucketConnection.ATTEMPTS_MAX,
                        Duration.ofMinutes(5),
                        connection.retryDelay(),
                        connection.retryDelayMax(),
                        null))
                .buildClient()
                .getBlobContainerClient(name);
    }

    /** With an account key in Base64. */
    public static Bucket open(
            String container, String endpoint, String account, String key, BucketConnection connection) {
        BlobServiceClientBuilder service = new BlobServiceClientBuilder()
                .endpoint(endpoint)
                .credential(new StorageSharedKeyCredential(account, key));
        return new Bucket(new AzureStore(service, container, connection), connection);
    }

    /** With the variables that Azure's command line reads. For an account without a key, a workload or managed identity is used. */
    public static Bucket ambient(
            String container, String endpoint, Map<String, String> environment, BucketConnection connection)
            throws RefusedException {
        String connectionString = environment.getOrDefault("AZURE_STORAGE_CONNECTION_STRING", "");
        String account = environment.getOrDefault("AZURE_STORAGE_ACCOUNT", "");
        String key = environment.getOrDefault("AZURE_STORAGE_KEY", "");
        String given = endpoint.isEmpty() && key.isEmpty()
                ? environment.getOrDefault("AZURE_STORAGE_SERVICE_ENDPOINT", "")
                : endpoint;
        String url = given.isEmpty() ? "https://" + account + ".blob.core.windows.net" : given;
        try {
            BlobServiceClientBuilder service = new BlobServiceClientBuilder();
            if (!connectionString.isEmpty()) {
                service.connectionString(connectionString);
                service = endpoint.isEmpty() ? service : service.endpoint(endpoint);
            } else if (account.isEmpty()) {
                throw new RefusedException("Azure needs AZURE_STORAGE_CONNECTION_STRING, or AZURE_STORAGE_ACCOUNT and"
                        + " AZURE_STORAGE_KEY, or for a workload or managed identity only AZURE_STORAGE_ACCOUNT");
            } else if (!key.isEmpty()) {
                return open(container, url, account, key, connection);
            } else if (url.startsWith("https://")) {
                service.endpoint(url).credential(identity(environment));
            } else {
                throw new RefusedException(
                        "an Azure identity needs an https endpoint; use one, or set AZURE_STORAGE_KEY");
            }
            return new Bucket(new AzureStore(service, container, connection), connection);
        } catch (RuntimeException e) {
            // The SDK's message may quote the key.
            throw new RefusedException("the variables AZURE_STORAGE_* are not valid;"
                    + " check the connection string, or the account's name and key");
        }
    }

    /** The SDK's default chain is not used, because it also runs developers' tools, and hides why an identity has failed. */
    private static TokenCredential identity(Map<String, String> environment) throws RefusedException {
        AzureTransport transport = new AzureTransport(BucketConnection.DEFAULT.http());
        String client = environment.getOrDefault("AZURE_CLIENT_ID", "");
        String tenant = environment.getOrDefault("AZURE_TENANT_ID", "");
        String tokenFile = environment.getOrDefault("AZURE_FEDERATED_TOKEN_FILE", "");
        if (tokenFile.isEmpty()) {
            return new ManagedIdentityCredentialBuilder()
                    .clientId(Strings.emptyToNull(client))
                    .httpClient(transport)
                    .build();
        }
        if (client.isEmpty() || tenant.isEmpty()) {
            throw new RefusedException("AZURE_FEDERATED_TOKEN_FILE needs AZURE_CLIENT_ID and AZURE_TENANT_ID");
        }
        // Instance discovery would ask the public cloud about AZURE_AUTHORITY_HOST.
        return new WorkloadIdentityCredentialBuilder()
                .clientId(client)
                .tenantId(tenant)
                .tokenFilePath(tokenFile)
                .disableInstanceDiscovery()
                .httpClient(transport)
                .build();
    }

    @Override
    public void put(String key, InputStream content) throws IOException {
        BlockBlobClient blob = container.getBlobClient(key).getBlockBlobClient();
        List<String> blocks = new ArrayList<>();
        for (byte[] bytes = content.readNBytes(PART_BYTES); bytes.length > 0; bytes = content.readNBytes(PART_BYTES)) {
            // Azure keeps uncommitted blocks for a week. With IDs that follow from the content, a repeated upload
            // replaces them.
            String hash = Hashing.sha256()
                    .newHasher()
                    .putInt(blocks.size())
                    .putBytes(bytes)
                    .hash()
                    .toString();
            String id = hash.substring(0, BLOCK_ID_CHARS);
            blob.stageBlockWithResponse(
                    new BlockBlobStageBlockOptions(id, BinaryData.fromBytes(bytes)).setContentMd5(md5(bytes)),
                    null,
                    Context.NONE);
            blocks.add(id);
        }
        blob.commitBlockList(blocks, true);
    }

    @SuppressWarnings("deprecation") // Azure defines this checksum, which guards only against accidents
    private static byte[] md5(byte[] bytes) {
        return Hashing.md5().hashBytes(bytes).asBytes();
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
                                    .setContentMd5(md5(content))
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
            if (conflict) {
                throw new ConflictException(key);
            }
            throw e;
        }
    }

    @Override
    public Download get(String key, @Nullable String versionId, long offset) throws IOException {
        try {
            BlobInputStream content =
                    container.getBlobVersionClient(key, versionId).openInputStream(new BlobRange(offset), null);
            BlobProperties blob = content.getProperties();
            return new Download(content, Strings.nullToEmpty(blob.getETag()), offset, blob.getBlobSize() - offset);
        } catch (RuntimeException e) {
            if (e instanceof BlobStorageException refusal
                    && BlobErrorCode.BLOB_NOT_FOUND.equals(refusal.getErrorCode())) {
                throw new FileNotFoundException(container.getBlobContainerName() + "/" + key + " does not exist");
            }
            throw e;
        }
    }

    @Override
    public Page<String> list(String prefix, @Nullable String token) {
        return page(new ListBlobsOptions().setPrefix(prefix), token, blob -> Strings.nullToEmpty(blob.getName()));
    }

    /** A version's ID is the time of its creation. Azure does not record when a blob was deleted, so no version has an end. */
    @Override
    public Page<Version> versions(String prefix, @Nullable String token) {
        return page(
                new ListBlobsOptions().setPrefix(prefix).setDetails(new BlobListDetails().setRetrieveVersions(true)),
                token,
                blob -> new Version(
                        Strings.nullToEmpty(blob.getName()),
                        blob.getVersionId(),
                        blob.getVersionId() == null
                                ? blob.getProperties().getLastModified().toInstant()
                                : Instant.parse(blob.getVersionId()),
                        null));
    }

    private <T> Page<T> page(ListBlobsOptions options, @Nullable String token, Function<BlobItem, T> item) {
        PagedResponse<BlobItem> page = container
                .listBlobs(options, token, null)
                .iterableByPage()
                .iterator()
                .next();
        return new Page<>(
                page.getValue().stream().map(item).toList(), Strings.nullToEmpty(page.getContinuationToken()));
    }

    @Override
    public void delete(String key) {
        container.getBlobClient(key).deleteIfExists();
    }

    @Override
    public int status(Exception failure) {
        return failure instanceof BlobStorageException refusal ? refusal.getStatusCode() : 0;
    }

    /** The body of a refusal can quote the request's signature, so only its code is reported. */
    @Override
    public String describe(Exception failure) {
        String reason = Exceptions.unwrap(failure).toString();
        for (Throwable cause : Throwables.getCausalChain(failure)) {
            if (cause instanceof BlobStorageException refusal) {
                reason = "HTTP " + refusal.getStatusCode() + " " + refusal.getErrorCode();
            } else if (cause instanceof ClientAuthenticationException) {
                reason = "failed to get an access token: " + Throwables.getRootCause(cause);
            }
        }
        return "Azure container " + container.getBlobContainerName() + ": " + reason;
    }
}
