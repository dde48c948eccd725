package dev.quoin.deploy.local;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.deploy.format.Artifact;
import dev.quoin.deploy.format.Sha256;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class JarStoreTest {
    private static final Artifact JAR = new Artifact("a", "1", Sha256.of("abcd"), 4, List.of());

    @TempDir
    Path directory;

    @Test
    void joinsPartsInAnyOrderAndNoticesLaterDamage() throws Exception {
        JarStore store = new JarStore(directory);
        store.write(JAR, 2, UTF_8.encode("cd"));
        store.write(JAR, 0, UTF_8.encode("ab"));
        assertThat(store.has(JAR.sha256())).isFalse();
        store.commit(JAR);
        store.write(JAR, 0, UTF_8.encode("xx"));
        store.retain(Set.of(JAR.sha256()));
        assertThat(store.read(JAR.sha256(), 1, 100)).asString(UTF_8).isEqualTo("bcd");

        Files.writeString(store.path(JAR.sha256()), "abc");
        assertThat(store.has(JAR.sha256())).isFalse();
        store.retain(Set.of());
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void keepsNothingThatWasNotSigned() throws Exception {
        JarStore store = new JarStore(directory);
        assertThatThrownBy(() -> store.write(JAR, 3, UTF_8.encode("de")))
                .hasMessageContaining("not the one that was signed");
        store.write(JAR, 0, UTF_8.encode("abcx"));
        assertThatThrownBy(() -> store.commit(JAR)).hasMessageContaining("not the one that was signed");
        assertThat(directory).isEmptyDirectory();
    }
}
