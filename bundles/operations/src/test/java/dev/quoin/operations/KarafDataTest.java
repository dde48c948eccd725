package dev.quoin.operations;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;

final class KarafDataTest {
    @Test
    void warnsOnlyOfADirectoryThatCleanDeletes() {
        assertThat(KarafData.warning("/k/data", Path.of("/k/data/quoin")).orElseThrow())
                .contains("bin/karaf clean", "To move it");
        assertThat(KarafData.warning("/k/data", Path.of("/k/data-quoin"))).isEmpty();
        assertThat(KarafData.warning("/k/data", Path.of("/k/data/../quoin"))).isEmpty();
        assertThat(KarafData.warning(null, Path.of("/k/data/quoin"))).isEmpty();
    }
}
