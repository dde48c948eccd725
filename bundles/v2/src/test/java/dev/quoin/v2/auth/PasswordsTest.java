package dev.quoin.v2.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.v2.http.HttpError;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class PasswordsTest {

    /** bcrypt's test vector for the password {@code U*U}. */
    private static final String HASH = "$2a$05$CCCCCCCCCCCCCCCCCCCCC.E5YPO9kmyuRGyh0XouQYb4YMJKvyOeW";

    private final Passwords passwords = new Passwords();

    @AfterEach
    void close() {
        passwords.close();
    }

    @Test
    void aRepeatedCheckDoesNotRunBcryptAgain() {
        for (int i = 0; i < 20; i++) {
            assertThat(check(HASH, "U*U").join()).isTrue();
            assertThat(check(HASH, "wrong").join()).isFalse();
        }
        assertThat(passwords.computed()).isEqualTo(2);
    }

    @Test
    void theOldPasswordFailsOnceItIsChanged() {
        assertThat(check(HASH, "U*U").join()).isTrue();
        String changed = Passwords.hash("new");
        assertThat(changed).startsWith("$2a$10$");
        assertThat(check(changed, "U*U").join()).isFalse();
        assertThat(check(changed, "new").join()).isTrue();
    }

    @Test
    void nothingFitsAMissingOrDamagedHash() {
        assertThat(check("", "").join()).isFalse();
        assertThat(check("plain", "plain").join()).isFalse();
    }

    @Test
    void checksFailOnceItIsClosed() {
        passwords.close();
        assertThatThrownBy(check(HASH, "U*U")::join).hasCauseInstanceOf(HttpError.class);
    }

    private CompletableFuture<Boolean> check(String hash, String password) {
        return passwords.check(hash, password.getBytes(StandardCharsets.UTF_8));
    }
}
