package dev.quoin.operator.restore;

import dev.quoin.gocompat.x509.SelfSigned;
import java.io.IOException;
import java.net.InetAddress;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/**
 * A key and a self-signed certificate that live only in this process.
 *
 * @param certificate Base64 of its DER form
 */
record ServerIdentity(SSLContext context, String certificate) {
    private static final int YEARS = 10;

    static ServerIdentity generate(InetAddress address) throws IOException {
        try {
            // The clock of the restoring pod may be behind.
            Instant from = Instant.now().minus(Duration.ofDays(1));
            SelfSigned made = SelfSigned.ecdsa(List.of(address.getHostAddress()), YEARS, from);
            char[] password = "restore".toCharArray();
            KeyStore keys = KeyStore.getInstance("PKCS12");
            keys.load(null, null);
            keys.setKeyEntry("restore", made.key(), password, new Certificate[] {made.certificate()});
            KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            factory.init(keys, password);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(factory.getKeyManagers(), null, null);
            return new ServerIdentity(
                    context,
                    Base64.getEncoder().encodeToString(made.certificate().getEncoded()));
        } catch (GeneralSecurityException e) {
            throw new IOException("failed to create a certificate: " + e.getMessage(), e);
        }
    }
}
