package dev.quoin.api.trial;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class SecretsTest {
    @Test
    void masksAValueOfFourCharactersItsLinesAndThePasswordOfItsUrl() {
        List.of("fig", "pear", "first line\r\n  second line", "db://app:ripe^plum@host")
                .forEach(Secrets::add);

        assertThat(Secrets.mask("fig, pear, second line, ripe^plum, db://app:ripe^plum@host"))
                .isEqualTo("fig, ***, ***, ***, ***");
    }
}
