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
    void masksTheCredentialsOfEveryUrlAndNothingElse() {
        assertThat(secrets.text("a=http://ann:p@ss,1@a:1,b=https://token@b/x"))
                .isEqualTo("a=http://***@a:1,b=https://***@b/x");
        assertThat(JsonFormat.stack(secrets.cause(new IOException("http://ann:plum@a"))))
                .doesNotContain("plum");
        String plain = "ann@example.com at http://a:1/users/@me, and http://b to bob@example.com";
        assertThat(secrets.text(plain)).isEqualTo(plain);
    }

    @Test
    void leavesOtherExceptionsAsTheyAre() {
        Throwable thrown = new IOException("plum");
        assertThat(secrets.cause(thrown)).isSameAs(thrown);
    }
}
