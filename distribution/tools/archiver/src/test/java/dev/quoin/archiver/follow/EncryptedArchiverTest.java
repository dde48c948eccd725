package dev.quoin.archiver.follow;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.archiver.encryption.PrivateKeys;
import dev.quoin.archiver.replay.Target;
import dev.quoin.archiver.replay.Verification;
import dev.quoin.archiver.store.ArchiveFile;
import dev.quoin.archiver.store.ArchiveFile.Kind;
import dev.quoin.archiver.store.DirectoryStore;
import dev.quoin.archiver.store.Manifest;
import dev.quoin.archiver.store.RefusedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

    @ParameterizedTest
    @CsvSource({
        "changed, is damaged", "cut, is damaged", "swapped, is damaged", "first segment, is missing",
        "last segment, is missing", "first base, is missing", "last base, is missing", "manifest, is missing"
    })
    void verifiesWithoutThePrivateKey(String fault, String words) throws Exception {
        startWithNewKey();
        simulation.pass(Duration.ofDays(1));
        simulation.putAndSettle("pear");
        simulation.putAndSettle("plum");
        Verification.Result whole = simulation.verify(PrivateKeys.NONE);
        assertThat(whole.problems()).isEmpty();
        assertThat(whole.files()).isEqualTo(4);
        assertThat(whole.restored()).isNull();
        assertThat(whole.unchecked()).hasSize(2);
        List<ArchiveFile> bases = simulation.catalog().all(Kind.BASE);
        Path first = path(simulation.catalog().all(Kind.LOG).get(0).name());
        Path last = path(simulation.catalog().all(Kind.LOG).get(1).name());
        byte[] bytes = Files.readAllBytes(first);

        switch (fault) {
            case "changed" -> {
                bytes[bytes.length / 2] ^= 1;
                Files.write(first, bytes);
            }
            case "cut" -> Files.write(first, Arrays.copyOf(bytes, bytes.length - 1));
            case "swapped" -> {
                Files.write(first, Files.readAllBytes(last));
                Files.write(last, bytes);
            }
            case "first segment" -> Files.delete(first);
            case "last segment" -> Files.delete(last);
            case "first base" -> Files.delete(path(bases.get(0).name()));
            case "last base" -> Files.delete(path(bases.get(1).name()));
            default -> Files.delete(path(Manifest.NAME));
        }

        assertThat(simulation.verify(PrivateKeys.NONE).problems()).anyMatch(problem -> problem.contains(words));
    }

    @Test
    void verificationNamesAGapAndRestoresOnlyWithThePrivateKey() throws Exception {
        startWithNewKey();
        simulation.cluster.put("dropped");
        simulation.cluster.put("kept");
        simulation.cluster.compact();
        simulation.settle();

        assertThat(simulation.verify(PrivateKeys.NONE).gaps())
                .singleElement()
                .asString()
                .contains("entries 3 to 4");
        Verification.Result full = simulation.verify(simulation.keys);
        assertThat(full.hash()).isNotNull();
        assertThat(full.unchecked()).isEmpty();
    }

    @Test
    void verificationSaysThatFilesOfAnEarlierReleaseMayBeSwapped() throws Exception {
        simulation.readFrom(new DirectoryStore(Path.of("testdata/format3")));
        Verification.Result result = simulation.verify(PrivateKeys.NONE);
        assertThat(result.problems()).isEmpty();
        assertThat(result.unchecked()).anyMatch(what -> what.contains("2 of them have been swapped"));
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
