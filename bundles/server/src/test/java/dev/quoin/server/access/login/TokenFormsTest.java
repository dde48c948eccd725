package dev.quoin.server.access.login;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class TokenFormsTest {
    @Test
    void everyKindOfTokenIsKeptOutOfLogsAndNamesAreNot() {
        assertThat(List.of(
                        "Bearer eyJhbGciOiJSUzI1NiJ9.eyJpc3MiOiJodHRwczovL2EudGVzdCJ9.c2ln",
                        Sessions.newSecret() + Sessions.suffix(7),
                        "abcdefghijklmnop.12"))
                .allMatch(TokenForms::looksLikeToken);
        assertThat(List.of("alice", "alice.smith@a.test", "x".repeat(TokenForms.CHARS_MAX + 1)))
                .noneMatch(TokenForms::looksLikeToken);
    }
}
