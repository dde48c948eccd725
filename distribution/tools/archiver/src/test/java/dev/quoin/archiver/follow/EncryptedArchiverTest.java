package dev.quoin.archiver.follow;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.archiver.encryption.PrivateKeys;
import dev.quoin.archiver.replay.Target;
import dev.quoin.archiver.store.ArchiveFile;
import dev.quoin.archiver.store.ArchiveFile.Kind;
import dev.quoin.archiver.store.Manifest;
import dev.quoin.archiver.store.RefusedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An archiver that has only a public key. */
class EncryptedArchiverTest {

    private static final Archiver.Settings CLEAR = new Archiver.Settings(Duration.ofDays(1), null);

    private Simulation simulation;

    @BeforeEach
    void create(@TempDir Path directory) throws IOException {
        simulation = new Simulation(directory);
    }

    @AfterEach
    void close() throws IOException {
        simulation.close();
    }

    private void startWithNewKey() throws Exception {
        simulation.start(CLEAR.encryptedWith(simulation.rotateKey()));
        simulation.settle();
    }

    private Path path(String name) {
        return simulation.directory.directory().resolve(name);
    }

    @Test
    void mergesAndLeavesNoKeyOrUserInTheClear() throws Exception {
        startWithNewKey();
        for (int i = 0; i <= SegmentWriter.PARTS_MAX; i++) {
            simulation.cluster.put("secret");
            simulation.steps(1);
            simulation.pass(Duration.ofSeconds(2));
            simulation.steps(1);
        }
        simulation.settle();

        assertThat(simulation.catalog().all(Kind.LOG)).hasSize(2);
        assertThat(simulation.restore(Target.LATEST)).isEqualTo(simulation.cluster.keys());
        simulation.assertVerifies();
        for (String name : simulation.directory.list()) {
            assertThat(name).matches("archive.json|.*\\.enc");
            assertThat(Files.readString(path(name), ISO_8859_1))
                    .doesNotStartWith("\037\213")
                    .doesNotContain("secret", "first", "root");
        }
    }

    @Test
    void provesTheLogAfterAKillBetweenASegmentAndItsManifest() throws Exception {
        startWithNewKey();
        byte[] manifest = Files.readAllBytes(path(Manifest.NAME));
        simulation.putAndSettle("pear");
        Files.write(path(Manifest.NAME), manifest);
        simulation.cluster.elect();
        simulation.restart();
        simulation.putAndSettle("plum");

        assertThat(simulation.state().timeline()).isEqualTo(1);
        assertThat(simulation.catalog().all(Kind.BASE)).hasSize(1);
        assertThat(simulation.restore(Target.LATEST)).isEqualTo(simulation.cluster.keys());
    }

    @Test
    void neverGoesOnInTheClear() throws Exception {
        startWithNewKey();
        Files.delete(path(simulation.catalog().all(Kind.BASE).get(0).name()));
        simulation.cluster.put("secret");
        simulation.start(CLEAR);
        assertThatThrownBy(() -> simulation.steps(1))
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining("has no public key");
        assertThat(simulation.directory.list()).containsExactly(Manifest.NAME);
    }

    @Test
    void eachNewKeyGetsABaseSoThatTheFilesBeforeItExpire() throws Exception {
        simulation.start(CLEAR);
        simulation.settle();
        simulation.putAndSettle("pear");
        startWithNewKey();
        PrivateKeys old = simulation.keys;
        simulation.putAndSettle("plum");
        startWithNewKey();
        List<String> ids = simulation.keys.ids();

        assertThat(simulation.catalog().all(Kind.BASE))
                .extracting(ArchiveFile::key)
                .containsExactly("", ids.get(0), ids.get(1));
        assertThat(simulation.restore(new Target(Target.Kind.REVISION, 4))).containsKey("plum");
        simulation.assertVerifies();

        simulation.pass(Duration.ofDays(8));
        simulation.settle();
        assertThat(simulation.directory.list()).hasSize(2);
        assertThat(simulation.catalog().keys()).containsExactly(ids.get(1));
        simulation.keys = old;
        assertThatThrownBy(() -> simulation.restore(Target.LATEST))
                .hasMessageContaining("needs the private key " + ids.get(1) + ", but those given are " + ids.get(0));
        simulation.keys = PrivateKeys.NONE;
        assertThatThrownBy(() -> simulation.restore(Target.LATEST)).hasMessageContaining("and none was given");
    }

    @Test
    void noticesADamagedSegmentWithoutThePrivateKey() throws Exception {
        startWithNewKey();
        simulation.putAndSettle("pear");
        Path segment = path(simulation.catalog().all(Kind.LOG).get(0).name());
        byte[] bytes = Files.readAllBytes(segment);
        bytes[bytes.length / 2] ^= 1;
        Files.write(segment, bytes);
        simulation.restart();
        simulation.settle();

        assertThat(simulation.messages).anyMatch(line -> line.contains(segment.getFileName() + " is damaged"));
        assertThat(simulation.restore(Target.LATEST)).isEqualTo(simulation.cluster.keys());
    }
}
