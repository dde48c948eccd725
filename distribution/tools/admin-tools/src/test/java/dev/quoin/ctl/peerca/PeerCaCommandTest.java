package dev.quoin.ctl.peerca;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.ctl.quoin.Quoin;
import dev.quoin.gocompat.x509.PeerCa;
import dev.quoin.os.FileModes;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PeerCaCommandTest {
    private final StringWriter output = new StringWriter();

    @TempDir
    Path directory;

    @Test
    void makesASecretFileAndNeverOverwritesOne() throws Exception {
        assertThat(run("create")).isZero();
        String made = Files.readString(file());
        assertThat(mode(file())).isEqualTo("rw-------");
        assertThat(run("create")).isOne();
        assertThat(run("retire")).isOne();
        assertThat(file()).hasContent(made);
        assertThat(output.toString()).contains("exists", "has only one CA").doesNotContain("PRIVATE KEY");
    }

    @Test
    void replacesTheCaInTwoStepsAndKeepsTheFilesMode() throws Exception {
        run("create");
        FileModes.set(file(), "rw-r-----");
        String old = PeerCa.read(file()).ids().get(0);
        assertThat(run("rotate")).isZero();
        List<String> both = PeerCa.read(file()).ids();
        assertThat(both).hasSize(2).startsWith(old);
        assertThat(run("retire")).isZero();
        assertThat(PeerCa.read(file()).ids()).containsExactly(both.get(1));
        assertThat(mode(file())).isEqualTo("rw-r-----");
    }

    @Test
    void issuesACertificateWithoutHandingOutTheCasKey() throws Exception {
        run("create");
        Path out = directory.resolve("out");
        assertThat(run("issue", "--host=a.example:2380", "--out=" + out)).isOne();
        assertThat(output.toString()).contains("without scheme or port");
        assertThat(run("issue", "--host=a.example,10.0.0.1,::1", "--out=" + out))
                .isZero();
        assertThat(mode(out.resolve("peer.key"))).isEqualTo("rw-------");
        assertThat(out.resolve("peer-ca.crt")).content().contains("CERTIFICATE").doesNotContain("PRIVATE KEY");
    }

    private Path file() {
        return directory.resolve("peer-ca.pem");
    }

    private static String mode(Path file) throws Exception {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }

    private int run(String command, String... options) {
        PrintWriter writer = new PrintWriter(output, true);
        return Quoin.commandLine()
                .setOut(writer)
                .setErr(writer)
                .execute(Stream.concat(Stream.of("peer-ca", command, file().toString()), Stream.of(options))
                        .toArray(String[]::new));
    }
}
