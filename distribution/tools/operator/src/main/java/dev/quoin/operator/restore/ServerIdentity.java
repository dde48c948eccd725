package dev.quoin.operator.restore;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.operator.storage.WorkDirectory;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.UUID;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/**
 * A key and a self-signed certificate that live only in this process.
 *
 * @param certificate Base64 of its DER form
 */
record ServerIdentity(SSLContext context, String certificate) {
    private static final String ALIAS = "restore";

    /** The JDK has no API that issues certificates, so its keytool does. */
    static ServerIdentity generate(InetAddress address, WorkDirectory work) throws IOException {
        String password = UUID.randomUUID().toString();
        Path file = work.newFile();
        try {
            Files.delete(file);
            keytool(address, file, password);
            KeyStore keys = KeyStore.getInstance("PKCS12");
            try (InputStream in = Files.newInputStream(file)) {
                keys.load(in, password.toCharArray());
            }
            KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            factory.init(keys, password.toCharArray());
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(factory.getKeyManagers(), null, null);
            return new ServerIdentity(
                    context,
                    Base64.getEncoder()
                            .encodeToString(keys.getCertificate(ALIAS).getEncoded()));
        } catch (GeneralSecurityException e) {
            throw new IOException("failed to create a certificate: " + e.getMessage(), e);
        } finally {
            Files.deleteIfExists(file);
        }
    }

    private static void keytool(InetAddress address, Path file, String password) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
        command.addAll(List.of("-J-Xmx32m", "-J-XX:TieredStopAtLevel=1", "-J-XX:-UsePerfData", "-genkeypair"));
        command.addAll(List.of("-alias", ALIAS, "-keyalg", "EC", "-dname", "CN=etcd-operator"));
        command.addAll(List.of("-ext", "SAN=ip:" + address.getHostAddress(), "-startdate", "-1d", "-validity", "3650"));
        command.addAll(List.of("-storetype", "PKCS12", "-keystore", file.toString(), "-storepass:env", "PASSWORD"));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("PASSWORD", password);
        Process process = builder.start();
        try (InputStream output = process.getInputStream()) {
            process.getOutputStream().close();
            String text = new String(output.readAllBytes(), UTF_8);
            if (process.waitFor() != 0) {
                throw new IOException("failed to create a certificate: " + text);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the operator is stopping");
        }
    }
}
