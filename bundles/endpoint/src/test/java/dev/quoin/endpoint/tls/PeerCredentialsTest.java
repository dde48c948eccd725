package dev.quoin.endpoint.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.gocompat.pem.PemBlock;
import dev.quoin.gocompat.x509.PeerCa;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PeerCredentialsTest {
    private Instant now = Instant.parse("2030-01-01T00:00:00Z");

    @TempDir
    Path directory;

    @Test
    void renewsItsCertificatesLongBeforeTheyExpire() throws Exception {
        PeerCredentials own = open(write(PeerCa.create(now)), Path.of(""));
        Identity first = own.current().server();
        now = now.plus(PeerCredentials.RENEWAL);
        assertThat(own.current().server()).isSameAs(first);
        now = now.plus(Duration.ofDays(1));
        for (Identity renewed : List.of(own.current().server(), own.current().client())) {
            assertThat(renewed.chain().get(0).getNotAfter().toInstant()).isEqualTo(now.plus(PeerCredentials.VALIDITY));
        }
    }

    @Test
    void keepsItsCasWhileTheFileIsHalfWritten() throws Exception {
        PeerCa old = PeerCa.create(now);
        PeerCa both = old.withNew(now);
        Path file = write(old);
        PeerCredentials own = open(file, Path.of(""));
        Files.writeString(file, both.text().substring(0, both.text().length() - 100));
        assertThat(own.authorities().ids()).isEqualTo(old.ids());
        write(both);
        assertThat(own.authorities().ids()).isEqualTo(both.ids());
    }

    @Test
    void refusesACaThatAlsoVouchesForClients() throws Exception {
        PeerCa shared = PeerCa.create(now);
        Path clients = Files.writeString(directory.resolve("ca.crt"), PemBlock.text(shared.certificates()));
        assertThatThrownBy(() -> open(write(shared), clients)).hasMessageContaining("a client could pose as a member");
        assertThat(open(write(PeerCa.create(now)), clients).authorities().ids()).hasSize(1);
    }

    private Path write(PeerCa content) throws Exception {
        return Files.writeString(directory.resolve("peer-ca.pem"), content.text());
    }

    private PeerCredentials open(Path file, Path clients) throws TlsFilesException {
        return new PeerCredentials(file, clients, () -> List.of("a.example"), () -> now);
    }
}
