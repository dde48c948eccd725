package dev.quoin.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.config.StateFile.Section;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StateFileTest {

    @Test
    void aWithheldStateLeavesNoFile(@TempDir Path directory) {
        Path file = directory.resolve("state");
        AtomicBoolean withheld = new AtomicBoolean();
        StateFile state = StateFile.read(file, "/c/");
        state.withholdWhile(withheld::get);
        state.set(Section.VALUES, Map.of("pid", "secret"));
        state.save();
        assertThat(file).content().contains("secret");

        withheld.set(true);
        state.save();
        assertThat(directory).isEmptyDirectory();

        withheld.set(false);
        state.save();
        assertThat(file).content().contains("secret");
    }
}
