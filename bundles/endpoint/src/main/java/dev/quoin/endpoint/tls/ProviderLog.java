package dev.quoin.endpoint.tls;

import dev.quoin.api.jvm.MemberJvm;
import java.security.GeneralSecurityException;
import javax.crypto.Cipher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs which provider encrypts TLS records in a JVM that {@code bin/etcd} did not start, such as Karaf's or a test's. */
final class ProviderLog {
    private static final Logger LOG = LoggerFactory.getLogger(ProviderLog.class);

    /** The property with the provider's name. The launcher sets it when it has logged its own choice. */
    private static final String LOGGED = "quoin.tls.provider";

    private ProviderLog() {}

    static void once() {
        if (MemberJvm.properties().getProperty(LOGGED) != null) {
            return;
        }
        try {
            String provider =
                    Cipher.getInstance("AES/GCM/NoPadding").getProvider().getName();
            if (MemberJvm.properties().setProperty(LOGGED, provider) == null) {
                LOG.atInfo().addKeyValue("provider", provider).log("chose the provider of TLS cryptography");
            }
        } catch (GeneralSecurityException e) {
            LOG.atWarn().addKeyValue("error", e.toString()).log("this JVM has no provider of AES-GCM");
        }
    }
}
