package dev.quoin.itests.support;

import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;

/** A self-signed certificate for the loopback address, which serves a server, a client and as their authority. It needs {@code openssl}. */
public record LoopbackCertificate(Path certificate, Path key) {
    public static LoopbackCertificate create(Path directory, String name) throws IOException {
        String openssl = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=" + name
                + " -addext subjectAltName=DNS:localhost,IP:127.0.0.1 -keyout " + name + ".key -out " + name + ".crt";
        Program.output(new ProcessBuilder(openssl.split(" ", -1)).directory(directory.toFile()));
        return new LoopbackCertificate(directory.resolve(name + ".crt"), directory.resolve(name + ".key"));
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
