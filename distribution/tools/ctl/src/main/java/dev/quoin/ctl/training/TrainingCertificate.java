package dev.quoin.ctl.training;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/** A new self-signed RSA certificate for 127.0.0.1, made by the JVM's keytool. Only its holder gets into the temporary cluster. */
final class TrainingCertificate {
    static final String CERTIFICATE = "training.crt";
    static final String KEY = "training.key";

    /** The alias, and the password of a key store that is no better hidden than the PEM key beside it. */
    private static final String NAME = "training";

    private TrainingCertificate() {}

    static void write(Path directory) throws IOException, InterruptedException, GeneralSecurityException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
        command.addAll(List.of("-J-XX:+UseSerialGC", "-J-Dkeystore.pkcs12.keyPbeIterationCount=1"));
        command.addAll(List.of("-genkeypair", "-keyalg", "RSA", "-keysize", "2048", "-startdate", "-1d"));
        command.addAll(List.of("-keystore", NAME, "-storepass", NAME, "-alias", NAME, "-dname", "CN=" + NAME));
        command.addAll(List.of("-ext", "san=ip:127.0.0.1", "-ext", "eku=serverAuth,clientAuth", "-ext", "bc:c"));
        Process keytool = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String printed = new String(keytool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (keytool.waitFor() != 0) {
            throw new IOException("keytool failed: " + printed);
        }
        KeyStore store = KeyStore.getInstance(directory.resolve(NAME).toFile(), NAME.toCharArray());
        writePem(
                directory.resolve(CERTIFICATE),
                "CERTIFICATE",
                store.getCertificate(NAME).getEncoded());
        writePem(
                directory.resolve(KEY),
                "PRIVATE KEY",
                store.getKey(NAME, NAME.toCharArray()).getEncoded());
    }

    private static void writePem(Path file, String label, byte[] content) throws IOException {
        String body = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
        Files.writeString(file, "-----BEGIN " + label + "-----\n" + body + "\n-----END " + label + "-----\n");
    }
}
