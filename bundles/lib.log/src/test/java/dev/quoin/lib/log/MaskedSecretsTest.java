package dev.quoin.lib.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

final class MaskedSecretsTest {
    private final MaskedSecrets secrets = new MaskedSecrets(List.of("ripe\"plum"));

    @Test
    void masksFieldsAndEveryCause() {
        Throwable thrown = new IllegalStateException("outer", new IOException("bad: ripe\"plum"));
        assertThat(JsonFormat.stack(secrets.cause(thrown)))
                .contains("IllegalStateException: outer", "Caused by: java.io.IOException: bad: ***")
                .doesNotContain("plum");
        assertThat(secrets.field(new LogLine.Field("urls", List.of("ripe\"plum")))
                        .value())
                .isEqualTo("[***]");
    }

    @Test
    void leavesOtherExceptionsAsTheyAre() {
        Throwable thrown = new IOException("plum");
        assertThat(secrets.cause(thrown)).isSameAs(thrown);
    }
}
