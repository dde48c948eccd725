package dev.quoin.common.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class FileChangeTest {
    @TempDir
    Path root;

    /** The second step fills the name that the first has freed, so making the first one again would lose the old file. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void isFinishedAfterAnyNumberOfStepsAlsoInADirectoryThatWasMoved(int made) throws IOException {
        Path data = Files.createDirectory(root.resolve("data"));
        Path file = Files.writeString(data.resolve("file"), "old");
        Path staged = Files.writeString(data.resolve("staged"), "new");
        Path obsolete = Files.writeString(data.resolve("obsolete"), "");
        Path aside = data.resolve("missing/aside");
        FileChange change = new FileChange(data.resolve("journal"))
                .rename(file, aside)
                .rename(staged, file)
                .delete(data.resolve("absent"))
                .delete(obsolete);
        // The first step fails, which leaves the journal as a kill would.
        assertThatIOException().isThrownBy(change::commit);
        Files.createDirectory(data.resolve("missing"));
        if (made > 0) {
            Files.move(file, aside);
        }
        if (made > 1) {
            Files.move(staged, file);
        }
        if (made > 2) {
            Files.delete(obsolete);
        }
        Path moved = Files.move(data, root.resolve("moved"));

        assertThat(FileChange.finish(moved.resolve("journal"))).isTrue();

        assertThat(moved.toFile().list()).containsExactlyInAnyOrder("file", "missing");
        assertThat(moved.resolve("file")).hasContent("new");
        assertThat(moved.resolve("missing/aside")).hasContent("old");
        assertThat(FileChange.finish(moved.resolve("journal"))).isFalse();
    }

    @Test
    void changesNothingBeforeTheJournalIsInPlace() throws IOException {
        Path journal = root.resolve("journal");
        List<Path> files = List.of(Files.createFile(root.resolve("a")), Files.createFile(root.resolve("b")));
        Files.createDirectories(FileChange.part(journal).resolve("obstacle"));
        FileChange change = new FileChange(journal);
        files.forEach(change::delete);

        assertThatIOException().isThrownBy(change::commit);

        assertThat(FileChange.finish(journal)).isFalse();
        assertThat(files).allMatch(Files::exists);
    }

    @Test
    void oneStepNeedsNoJournal() throws IOException {
        Path file = Files.createFile(root.resolve("file"));
        new FileChange(root.resolve("unwritable/journal"))
                .delete(file)
                .delete(root.resolve("absent"))
                .commit();
        assertThat(root).isEmptyDirectory();
    }

    @Test
    void doesNotOverwriteAnUnfinishedChange() throws IOException {
        Path journal = Files.createFile(root.resolve("journal"));
        Path file = Files.createFile(root.resolve("file"));
        assertThatIOException()
                .isThrownBy(new FileChange(journal).delete(file)::commit)
                .withMessageContaining("unfinished");
        assertThat(file).exists();
    }
}
