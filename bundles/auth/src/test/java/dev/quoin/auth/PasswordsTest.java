package dev.quoin.auth;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.security.SecureRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PasswordsTest {
    private final Passwords passwords = new Passwords(4, SecureRandom::new);

    @Test
    void aRememberedPasswordCountsForItsHashOnly() {
        ByteString first = passwords.hash("first");
        assertThat(first.toStringUtf8()).startsWith("$2a$04$");
        assertThat(passwords.matches("u", "first", first)).isTrue();
        assertThat(passwords.matches("u", "first", first)).isTrue();
        assertThat(passwords.matches("u", "wrong", first)).isFalse();
        assertThat(passwords.matches("u", "first", passwords.hash("second"))).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "x", "$2a$99$aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa", "$2a$04$short"})
    void nothingMatchesAMalformedHash(String hash) {
        assertThat(passwords.matches("u", "", ByteString.copyFromUtf8(hash))).isFalse();
    }

    @Test
    void anInvalidCostFallsBackToTheDefault() {
        assertThat(new Passwords(3, SecureRandom::new).hash("x").toStringUtf8()).startsWith("$2a$10$");
    }
}
