package dev.quoin.settings.update;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FallbackJarsTest {
    @Test
    void restoresOnceAlsoInADirectoryThatWasMoved(@TempDir Path root) throws IOException {
        Path data = Files.createDirectory(root.resolve("data"));
        new FallbackJars(data)
                .write(Map.of(
                        Files.writeString(data.resolve("updated a.jar"), "new"),
                                Optional.of(Files.writeString(data.resolve("kept.jar"), "old")),
                        Files.writeString(data.resolve("added.jar"), "new"), Optional.empty(),
                        data.resolve("none/absent.jar"), Optional.empty()));
        Path moved = Files.move(data, root.resolve("moved"));

        assertThat(new FallbackJars(moved).restore()).isTrue();
        assertThat(moved.resolve("updated a.jar")).hasContent("old");
        assertThat(moved.resolve("added.jar")).doesNotExist();
        assertThat(new FallbackJars(moved).restore()).isFalse();
    }
}
