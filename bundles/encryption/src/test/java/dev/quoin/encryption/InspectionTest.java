package dev.quoin.encryption;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.backend.BackendFactory;
import dev.quoin.api.encryption.EncryptionKeys;
import dev.quoin.api.storage.DirectoryContents;
import dev.quoin.api.storage.RefusedException;
import dev.quoin.backend.mvstore.MvStoreFactory;
import dev.quoin.env.LocalDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InspectionTest {

    @TempDir
    private Path root;

    private static Encryption with(EncryptionKeys keys) {
        return new Encryption(new LocalDisk(), BackendFactory::open, keys);
    }

    private DirectoryContents contents() {
        return new DirectoryContents(
                List.of(root.resolve("state"), root.resolve("deleted")), List.of(root.resolve("store")), List.of());
    }

    private void renewFile(Encryption encryption) throws IOException {
        encryption.rename(Contents.write(encryption, root.resolve("new"), "content"), root.resolve("state"));
    }

    private void renewStore(Encryption encryption) throws IOException {
        encryption.delete(root.resolve("store"));
        encryption.open(new MvStoreFactory(), root.resolve("store")).close();
    }

    private String status(Encryption encryption) throws IOException {
        encryption.check(contents());
        return String.join("\n", encryption.status(contents()));
    }

    @Test
    void theStatusSaysWhenNoFileNeedsAnOldKey() throws IOException {
        renewFile(with(FixedKeys.OFF));
        renewStore(with(FixedKeys.FIRST));
        Encryption both = with(FixedKeys.BOTH);
        assertThat(status(both))
                .isEqualTo("encryption: new files use the key k2, but some files are still in clear text, such as"
                        + " state, and some files still need the key k1; run quoin rewrite");
        renewFile(both);
        assertThat(status(both)).contains("but some files still need the key k1");
        renewStore(both);
        assertThat(status(both)).isEqualTo("encryption: all files use the key k2, and none needs another key");

        Encryption off = with(FixedKeys.OFF);
        renewStore(off);
        assertThat(status(off)).contains("it is off for new files, but some files still need the key k2");
        renewFile(off);
        assertThat(status(off)).isEqualTo("encryption: it is off, and no file needs a key");
        renewFile(both);
        assertThat(status(with(FixedKeys.BOTH))).contains("some files are still in clear text");
    }

    @Test
    void onlyClearTextBesideACurrentKeyDemandsARewrite() throws IOException {
        renewFile(with(FixedKeys.OFF));
        renewStore(with(FixedKeys.OFF));
        assertThat(with(FixedKeys.OFF).needsRewrite(contents())).isFalse();

        Encryption first = with(FixedKeys.FIRST);
        renewFile(first);
        assertThat(first.needsRewrite(contents())).as("the store").isTrue();
        renewStore(first);
        assertThat(first.needsRewrite(contents())).isFalse();
        assertThat(with(FixedKeys.BOTH).needsRewrite(contents()))
                .as("an old key")
                .isFalse();
        renewFile(with(FixedKeys.OFF));
        assertThat(with(FixedKeys.FIRST).needsRewrite(contents())).as("a file").isTrue();
    }

    @Test
    void aFileThatNoRewriteReachesCountsAgainstEveryAllClear() throws IOException {
        Path copy = root.resolve("db.imported");
        DirectoryContents kept = new DirectoryContents(List.of(), List.of(), List.of(copy));
        assertThat(with(FixedKeys.FIRST).status(kept))
                .containsExactly(
                        "encryption: the files that the member uses have the key k1, but there are others",
                        "encryption: no rewrite covers " + copy + ", which may be in clear text or need another key;"
                                + " delete what you no longer need, and move the rest to another volume");
        assertThat(String.join("\n", with(FixedKeys.OFF).status(kept)))
                .contains(copy.toString())
                .doesNotContain("no file needs");

        List<Path> many =
                IntStream.range(0, 25).mapToObj(i -> root.resolve("copy" + i)).toList();
        assertThat(with(FixedKeys.FIRST).status(new DirectoryContents(List.of(), List.of(), many)))
                .last()
                .asString()
                .contains("copy9 and 15 more");
    }

    @Test
    void nobodyIsAdvisedToDeleteTheKeyFile() throws IOException {
        Path secrets = Files.createDirectory(root.resolve("secrets"));
        Path file = Files.writeString(
                secrets.resolve("keys"),
                "current = k1\nk1 = " + Base64.getEncoder().encodeToString(FixedKeys.bytes(1)));
        Encryption encryption = with(new KeyFile(Map.of(KeyFile.SETTING, file)));
        for (Path other : List.of(secrets, file)) {
            assertThat(String.join(
                            "\n", encryption.status(new DirectoryContents(List.of(), List.of(), List.of(other)))))
                    .contains("the key file " + file + " is beside the data")
                    .doesNotContain("delete", "all files");
        }
    }

    @Test
    void refusesADirectoryInWhichOneFileOrStoreLacksItsKey() throws IOException {
        renewFile(with(FixedKeys.FIRST));
        renewStore(with(FixedKeys.SECOND));

        assertRefused(FixedKeys.SECOND, "state needs the encryption key k1, which is missing");
        assertRefused(FixedKeys.FIRST, "store needs the encryption key k2, which is missing");
        assertRefused(new FixedKeys(Optional.empty(), Map.of("k1", 3, "k2", 2)), "k1, but the given key");
        assertRefused(new FixedKeys(Optional.of("k3"), FixedKeys.BOTH.fillers()), "current encryption key k3");
        assertRefused(
                new KeyFile(Map.of(KeyFile.SETTING, root.resolve("none"))),
                "it does not exist. The data directory needs the keys k1, k2");
    }

    private void assertRefused(EncryptionKeys keys, String message) {
        assertThatThrownBy(() -> with(keys).check(contents()))
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining(message);
    }

    @Test
    void aDamagedHeaderStopsNoStartButCountsAgainstTheAllClear() throws IOException {
        renewFile(with(FixedKeys.FIRST));
        byte[] bytes = Files.readAllBytes(root.resolve("state"));
        bytes[30] ^= 1;
        Files.write(root.resolve("state"), bytes);

        assertThat(status(with(FixedKeys.FIRST))).contains("the key of state is unknown", "run quoin rewrite");
        assertThat(with(FixedKeys.FIRST).needsRewrite(contents())).isFalse();
    }
}
