package dev.quoin.client.transport.bridge;

import java.io.InputStream;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/** The content of gRPC's {@code TlsChannelCredentials}. The streams hold PEM, and managers take precedence over them. */
public record TlsSettings(
        @Nullable List<KeyManager> keyManagers,
        @Nullable InputStream certificateChain,
        @Nullable InputStream privateKey,
        @Nullable String privateKeyPassword,
        @Nullable List<TrustManager> trustManagers,
        @Nullable InputStream rootCertificates) {
    /** Leaves the password out. */
    @Override
    public String toString() {
        return "TlsSettings";
    }
}
