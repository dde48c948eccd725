package dev.quoin.operator.storage;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.auth.oauth2.AccessToken;
import com.google.auth.oauth2.GoogleCredentials;
import com.google.auth.oauth2.ServiceAccountCredentials;
import dev.quoin.archiver.bucket.AzureStore;
import dev.quoin.archiver.bucket.Bucket;
import dev.quoin.archiver.bucket.BucketConnection;
import dev.quoin.archiver.bucket.GcsStore;
import dev.quoin.archiver.bucket.S3Store;
import dev.quoin.gocompat.pem.Pem;
import dev.quoin.operator.runtime.SecretData;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.profiles.ProfileFile;

/** Opens a bucket with the credentials in a Secret. */
final class BucketSecrets {

    private BucketSecrets() {}

    /** Only keys and the region are taken from the profile: other settings could run commands in the operator's pod. */
    static Bucket s3(Location location, SecretData secret) throws IOException {
        Map<String, String> profile = new HashMap<>(profile(secret, "config", ProfileFile.Type.CONFIGURATION));
        profile.putAll(profile(secret, "credentials", ProfileFile.Type.CREDENTIALS));
        String id = profile.getOrDefault("aws_access_key_id", "");
        String key = profile.getOrDefault("aws_secret_access_key", "");
        String token = profile.getOrDefault("aws_session_token", "");
        String region = profile.getOrDefault("region", "");
        if (id.isEmpty() || key.isEmpty()) {
            throw secret.problem(
                    "needs a key credentials with aws_access_key_id and aws_secret_access_key under [default]");
        }
        if (!region.matches("[\\w-]*")) {
            throw secret.problem("has an invalid region; give a name such as eu-west-1");
        }
        return S3Store.open(
                location.bucket(),
                location.endpoint(),
                location.pathStyle(),
                region,
                token.isEmpty() ? AwsBasicCredentials.create(id, key) : AwsSessionCredentials.create(id, key, token),
                connection(secret, BucketConnection.AWS));
    }

    /** Applies the Secret's certificate authorities for the store, if it has any. */
    private static BucketConnection connection(SecretData secret, BucketConnection standard) throws IOException {
        String pem = secret.optional("store-ca.crt");
        if (pem.isEmpty()) {
            return standard;
        }
        List<X509Certificate> authorities =
                Pem.certificates((pem + "\n").getBytes(UTF_8), "the key store-ca.crt of the store's Secret");
        return new BucketConnection(standard.http().withAuthorities(authorities), standard.retryDelay());
    }

    private static Map<String, String> profile(SecretData secret, String key, ProfileFile.Type type)
            throws IOException {
        try {
            // The SDK would read an indented line as the continuation of the one before.
            String text = secret.optional(key).replaceAll("(?m)^[ \\t]+(?=aws_|region\\b|\\[)", "");
            return ProfileFile.builder()
                    .type(type)
                    .content(text)
                    .build()
                    .profile("default")
                    .map(it -> it.properties())
                    .orElse(Map.of());
        } catch (IllegalArgumentException | IllegalStateException e) {
            throw secret.problem("has a key " + key + " that is not an AWS profile file: " + e.getMessage());
        }
    }

    static Bucket azure(Location location, SecretData secret) throws IOException {
        String account = secret.required("storage-account");
        String key = secret.required("storage-key");
        if (!account.matches("[a-z0-9]{3,24}")) {
            throw secret.problem("has a storage-account that is not 3 to 24 lower-case letters and digits");
        }
        if (!key.matches("[A-Za-z0-9+/]+={0,2}") || key.length() % 4 != 0) {
            throw secret.problem("has a storage-key that is not an account key in Base64");
        }
        return AzureStore.open(
                location.bucket(),
                location.endpoint().isEmpty() ? azureEndpoint(secret) : location.endpoint(),
                account,
                key,
                connection(secret, BucketConnection.DEFAULT));
    }

    static String azureEndpoint(SecretData secret) throws IOException {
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

    /** Of key files only a service account's is accepted: other types name files to read and commands to run. */
    static Bucket gcs(Location location, SecretData secret) throws IOException {
        BucketConnection connection = connection(secret, BucketConnection.DEFAULT);
        String token = secret.optional("access-token");
        if (!token.isEmpty()) {
            if (!token.matches("\\p{Graph}+")) {
                throw secret.problem("has an access-token that is not a single word");
            }
            return GcsStore.open(
                    location.bucket(),
                    location.endpoint(),
                    GoogleCredentials.create(
                            AccessToken.newBuilder().setTokenValue(token).build()),
                    connection);
        }
        byte[] file = secret.optional("credentials.json").getBytes(UTF_8);
        try {
            return GcsStore.open(
                    location.bucket(),
                    location.endpoint(),
                    ServiceAccountCredentials.fromStream(new ByteArrayInputStream(file), GcsStore.TOKEN_TRANSPORT),
                    connection);
        } catch (IOException | RuntimeException e) {
            throw secret.problem("needs a key access-token, or a key credentials.json with a service account's key");
        }
    }
}
