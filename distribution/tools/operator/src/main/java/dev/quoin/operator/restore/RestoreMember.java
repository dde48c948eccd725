package dev.quoin.operator.restore;

import dev.quoin.archiver.store.TemporaryDisk;
import dev.quoin.common.datadir.DataLayout;
import dev.quoin.operator.storage.Transfer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.MessageDigest;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * {@code etcd-operator restore-member}, the init container of a restored cluster's first member: downloads the backup
 * from the operator and has {@code etcdutl} write the data directory. The kubelet runs it again after a failure, with
 * the current ticket, and after a reboot of the node.
 */
public final class RestoreMember {
    public static final String COMMAND = "restore-member";

    /** The one flag that may be missing or empty. */
    static final String KEY_FILE = "encryption-key-file";

    private static final Set<String> FLAGS =
            Set.of("ticket-dir", "sha256", "data-dir", "name", "peer-url", "cluster-token", "bump-revision", KEY_FILE);
    private static final int CONNECT_MILLIS_MAX = 10_000;
    private static final int READ_MILLIS_MAX = 60_000;

    private final Map<String, String> flags;
    private final Path etcdutl;
    private final PrintStream log;

    private RestoreMember(Map<String, String> flags, Path etcdutl, PrintStream log) {
        this.flags = flags;
        this.etcdutl = etcdutl;
        this.log = log;
    }

    /** Returns the exit code. */
    public static int run(List<String> arguments, Path etcdutl, PrintStream log) {
        Map<String, String> flags = new HashMap<>(Map.of(KEY_FILE, ""));
        for (String argument : arguments) {
            String[] parts = argument.replaceFirst("^--?", "").split("=", 2);
            flags.put(parts.length == 2 ? parts[0] : "", parts[parts.length - 1]);
        }
        if (!flags.keySet().equals(FLAGS)) {
            log.println(
                    COMMAND + " is run by the operator in the first pod of a restored cluster; create an EtcdRestore");
            return 2;
        }
        try {
            return new RestoreMember(flags, etcdutl, log).restore();
        } catch (IOException | GeneralSecurityException e) {
            log.println("Failed to restore the backup: " + Transfer.describe(e));
            return 1;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return 1;
        }
    }

    private int restore() throws IOException, GeneralSecurityException, InterruptedException {
        Path data = Path.of(flag("data-dir"));
        // etcdutl decrypts a file only if it lies where a member keeps its snapshots.
        Path scratch = data.resolveSibling("restore");
        Path snap = scratch.resolve(DataLayout.MEMBER).resolve(DataLayout.SNAP);
        Path file = encrypts() ? snap.resolve("restore.db") : data.resolveSibling("restore.db");
        try {
            // etcdutl creates this directory by a rename, as its last step.
            if (Files.isDirectory(data.resolve(DataLayout.MEMBER))) {
                log.println("The data directory is already restored");
                return 0;
            }
            if (encrypts()) {
                Files.createDirectories(snap);
            }
            download(file);
            List<String> command = new ArrayList<>(List.of(etcdutl.toString(), "snapshot", "restore", file.toString()));
            command.add("--data-dir=" + data);
            command.add("--name=" + flag("name"));
            command.add("--initial-cluster=" + flag("name") + "=" + flag("peer-url"));
            command.add("--initial-advertise-peer-urls=" + flag("peer-url"));
            command.add("--initial-cluster-token=" + flag("cluster-token"));
            command.add("--bump-revision=" + flag("bump-revision"));
            command.add("--mark-compacted");
            if (encrypts()) {
                command.add("--" + KEY_FILE + "=" + flag(KEY_FILE));
            }
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            try (InputStream output = process.getInputStream()) {
                output.transferTo(log);
            }
            return process.waitFor();
        } finally {
            Files.deleteIfExists(file);
            if (encrypts()) {
                for (Path directory : List.of(snap, scratch.resolve(DataLayout.MEMBER), scratch)) {
                    Files.deleteIfExists(directory);
                }
            }
        }
    }

    private boolean encrypts() {
        return !flag(KEY_FILE).isEmpty();
    }

    private void download(Path file) throws IOException, GeneralSecurityException {
        Path source = Path.of(flag("ticket-dir"), Ticket.FILE);
        if (!Files.exists(source)) {
            throw new IOException("there is no ticket for the download; see the status of the EtcdRestore");
        }
        Ticket ticket = Ticket.parse(Files.readAllBytes(source));
        log.println("Downloading " + ticket.url());
        MessageDigest digest = MessageDigest.getInstance("SHA-256");
        HttpsURLConnection connection = connect(ticket);
        try {
            if (connection.getResponseCode() != HttpURLConnection.HTTP_OK) {
                throw new IOException("the operator answered HTTP " + connection.getResponseCode()
                        + "; see the status of the EtcdRestore");
            }
            Transfer transfer = new Transfer(Duration.ofDays(1), log::println);
            transfer.begin("downloading the backup");
            try (InputStream content = transfer.counted(connection.getInputStream());
                    OutputStream out = encrypts()
                            ? TemporaryDisk.newOutputStream(file, flag(KEY_FILE))
                            : Files.newOutputStream(file)) {
                new DigestInputStream(content, digest).transferTo(out);
            }
        } finally {
            connection.disconnect();
        }
        if (!HexFormat.of().formatHex(digest.digest()).equals(flag("sha256"))) {
            throw new IOException("the download differs from the backup that the operator verified");
        }
    }

    static HttpsURLConnection connect(Ticket ticket) throws IOException, GeneralSecurityException {
        KeyStore trusted = KeyStore.getInstance("PKCS12");
        trusted.load(null, null);
        InputStream der = new ByteArrayInputStream(Base64.getDecoder().decode(ticket.certificate()));
        trusted.setCertificateEntry(
                "operator", CertificateFactory.getInstance("X.509").generateCertificate(der));
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(trusted);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        HttpsURLConnection connection =
                (HttpsURLConnection) URI.create(ticket.url()).toURL().openConnection(Proxy.NO_PROXY);
        connection.setSSLSocketFactory(context.getSocketFactory());
        connection.setConnectTimeout(CONNECT_MILLIS_MAX);
        connection.setReadTimeout(READ_MILLIS_MAX);
        connection.setInstanceFollowRedirects(false);
        connection.setRequestProperty("Authorization", "Bearer " + ticket.token());
        return connection;
    }

    private String flag(String name) {
        return Objects.requireNonNull(flags.get(name));
    }
}
