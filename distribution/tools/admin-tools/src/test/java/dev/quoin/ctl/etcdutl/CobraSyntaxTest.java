package dev.quoin.ctl.etcdutl;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CobraSyntaxTest {
    @ParameterizedTest
    @CsvSource({
        "snapshot restore --skip-hash-check false f, snapshot restore --skip-hash-check=true -- false f",
        "snapshot restore f --mark-compacted true, snapshot restore --mark-compacted=true -- f true",
        "snapshot restore --skip-hash-check false, snapshot restore --skip-hash-check=true -- false",
        "backup --with-v3 false, backup --with-v3=true"
    })
    void aSwitchDoesNotTakeTheNextWord(String typed, String meant) throws Exception {
        assertThat(CobraSyntax.normalize(Etcdutl.commandLine(Map.of()).getCommandSpec(), List.of(typed.split(" ", -1))))
                .containsExactly(meant.split(" ", -1));
    }
}
