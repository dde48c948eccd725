package dev.quoin.operator.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class WorkDirectoryTest {
    @TempDir
    Path temporary;

    @Test
    void removesWhatAKilledOperatorLeft() throws IOException {
        Path left = new WorkDirectory(temporary.resolve("work")).newFile();
        WorkDirectory work = new WorkDirectory(temporary.resolve("work"));
        Path first = work.newFile();
        assertThat(work.newFile()).hasParent(temporary.resolve("work"));
        assertThat(first).exists();
        assertThat(left).doesNotExist();
        assertThat(temporary.toFile().list()).containsExactly("work");
    }

    @Test
    void leavesAloneWhatElseHasItsName() throws IOException {
        Path elsewhere = Files.createDirectory(temporary.resolve("elsewhere"));
        Path link = Files.createSymbolicLink(temporary.resolve("work"), elsewhere);
        assertThat(new WorkDirectory(link).newFile()).exists();
        assertThat(link).isSymbolicLink();
        assertThat(elsewhere).isEmptyDirectory();
    }
}
