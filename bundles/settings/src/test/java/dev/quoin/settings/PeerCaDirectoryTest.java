package dev.quoin.settings;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.common.datadir.TlsOnlyMarker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The setting {@code peer-ca-key-file} in a container. */
final class PeerCaDirectoryTest implements EffectiveSettings.Store {
    private final Map<String, Map<String, Object>> stored = new HashMap<>();
    private final EffectiveSettings settings = new EffectiveSettings(this);
    private boolean markedWhenTheMemberWasConfigured;

    @TempDir
    Path directory;

    @Test
    void aNewMemberIsMarkedBeforeItCanMakeItsData() throws IOException {
        settings.updated(Schema.ENDPOINT, endpoint("listen-peer-urls", "https://127.0.0.1:2380"));
        settings.updated(Schema.MEMBER, Map.of("data-dir", data().toString()));
        assertThat(markedWhenTheMemberWasConfigured).isTrue();
        assertThat(settings.problems()).isEmpty();
    }

    @Test
    void theListenersLearnWhereAMemberThatRanWithoutTheFileHasItsData() throws IOException {
        Files.createFile(
                Files.createDirectories(data().resolve("member/snap/backend")).resolve("active"));
        settings.updated(Schema.MEMBER, Map.of("data-dir", data().toString()));
        settings.updated(Schema.ENDPOINT, endpoint("peer-client-cert-auth", "true"));
        assertThat(stored.get(Schema.ENDPOINT)).containsEntry(PeerCaDirectory.KEY, data().toString());
        assertThat(new TlsOnlyMarker(data()).exists()).isFalse();
        assertThat(settings.problems()).isEmpty();
    }

    @Test
    void anotherSourceOfPeerCertificatesIsAnError() throws IOException {
        settings.updated(Schema.ENDPOINT, endpoint("peer-auto-tls", "true"));
        assertThat(settings.problems()).anyMatch(problem -> problem.contains("remove either it or peer-auto-tls"));
    }

    private Map<String, Object> endpoint(String key, String value) throws IOException {
        return Map.of(
                "peer-ca-key-file",
                Files.createFile(directory.resolve("peer-ca.pem")).toString(),
                key,
                value);
    }

    private Path data() {
        return directory.resolve("data");
    }

    @Override
    public @Nullable Map<String, Object> read(String pid) {
        return stored.get(pid);
    }

    @Override
    public boolean isWritten(String pid) {
        return stored.containsKey(pid);
    }

    @Override
    public void write(String pid, Map<String, Object> values) {
        stored.put(pid, values);
        if (pid.equals(Schema.MEMBER)) {
            markedWhenTheMemberWasConfigured = new TlsOnlyMarker(data()).exists();
        }
    }

    @Override
    public void delete(String pid) {
        stored.remove(pid);
    }
}
