package dev.quoin.operator.runtime;

import static java.util.Objects.requireNonNull;

import dev.quoin.client.Client;
import dev.quoin.client.ClientBuilder;
import dev.quoin.client.ClientTls;
import dev.quoin.client.tls.ClientContexts;
import dev.quoin.client.tls.FileIdentity;
import dev.quoin.gocompat.pem.Pem;
import dev.quoin.gocompat.pem.PemBlock;
import dev.quoin.gocompat.pem.PrivateKeys;
import io.fabric8.kubernetes.api.model.Secret;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A client of etcd whose certificates and key come from a Secret, and stay in memory. */
public final class EtcdConnection implements AutoCloseable {
    private static final String CA = "etcd-client-ca.crt";
    private static final String CERT = "etcd-client.crt";
    private static final String KEY = "etcd-client.key";

    private final Client client;
    private final @Nullable ClientTls tls;

    private EtcdConnection(Client client, @Nullable ClientTls tls) {
        this.tls = tls;
        this.client = client;
    }

    /**
     * Builds the client; its first call connects.
     *
     * @param tls null for plain text
     * @throws IOException if the Secret lacks a key or holds no usable certificate
     */
    public static EtcdConnection open(ClientBuilder builder, @Nullable Secret tls) throws IOException {
        if (tls == null) {
            return new EtcdConnection(builder.build(), null);
        }
        Map<String, byte[]> files = TlsKeys.CLIENT.read(tls);
        FileIdentity identity = FileIdentity.of(
                Pem.certificates(requireNonNull(files.get(CERT)), CERT),
                privateKey(requireNonNull(files.get(KEY))),
                KEY + ", " + CERT);
        ClientTls settings =
                ClientTls.of(ClientContexts.of(identity, Pem.certificates(requireNonNull(files.get(CA)), CA)));
        return new EtcdConnection(builder.tls(settings).build(), settings);
    }

    private static PrivateKey privateKey(byte[] pem) throws IOException {
        try {
            return PrivateKeys.first(PemBlock.all(pem))
                    .orElseThrow(() -> new IOException("no unencrypted PEM private key in " + KEY));
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new IOException("invalid private key in " + KEY, e);
        }
    }

    public Client client() {
        return client;
    }

    /** Null for plain text. */
    public @Nullable ClientTls tls() {
        return tls;
    }

    @Override
    public void close() {
        client.close();
    }
}
