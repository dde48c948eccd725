package dev.quoin.benchmark;

import dev.quoin.itests.support.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A CA and one certificate for 127.0.0.1, both with RSA keys of 2,048 bits, as kubeadm makes them. */
record Certificates(Path authority, Path certificate, Path key) {
    private static final String SCRIPT = """
            cd "$0" && new='openssl req -x509 -newkey rsa:2048 -nodes' &&
            $new -subj /CN=ca -keyout ca.key -out ca.crt &&
            $new -subj /CN=member -keyout member.key -out member.crt -CA ca.crt -CAkey ca.key \\
              -addext subjectAltName=IP:127.0.0.1 -addext basicConstraints=CA:FALSE -addext extendedKeyUsage=serverAuth,clientAuth
            """;

    private static @Nullable Certificates made;

    static synchronized Certificates get() throws IOException {
        if (made == null) {
            Path directory = Files.createTempDirectory("benchmark-certificates-");
            for (String name : List.of("", "ca.key", "ca.crt", "member.key", "member.crt")) {
                directory.resolve(name).toFile().deleteOnExit();
            }
            Program.output("sh", "-c", SCRIPT, directory);
            made = new Certificates(
                    directory.resolve("ca.crt"), directory.resolve("member.crt"), directory.resolve("member.key"));
        }
        return made;
    }

    /** The flags for mutual TLS with clients and between peers, or none. */
    static List<String> flags(boolean tls) throws IOException {
        return tls ? get().flags() : List.of();
    }

    private List<String> flags() {
        return List.of(
                "--cert-file=" + certificate,
                "--key-file=" + key,
                "--trusted-ca-file=" + authority,
                "--client-cert-auth",
                "--peer-cert-file=" + certificate,
                "--peer-key-file=" + key,
                "--peer-trusted-ca-file=" + authority,
                "--peer-client-cert-auth");
    }
}
