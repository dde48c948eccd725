package dev.quoin.itests.support.tls;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.stream.Stream;

/** A self-signed certificate for the loopback address, which serves a server, a client and as their authority. */
public record LoopbackCertificate(Path certificate, Path key) {
    public static LoopbackCertificate create(Path directory, String name) throws IOException {
        try {
            TestCertificate own = TestCertificate.authority(name)
                    .names("localhost", "127.0.0.1")
                    .selfSigned();
            return new LoopbackCertificate(
                    Files.writeString(directory.resolve(name + ".crt"), own.chainPem()),
                    Files.writeString(directory.resolve(name + ".key"), own.keyPem()));
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
    }

    /** Returns the flags for mutual TLS, whose names begin with {@code peer-} or with nothing. */
    public String[] flags(String prefix) {
        return Stream.of(
                        "cert-file=" + certificate,
                        "key-file=" + key,
                        "trusted-ca-file=" + certificate,
                        "client-cert-auth")
                .map(flag -> "--" + prefix + flag)
                .toArray(String[]::new);
    }
}
