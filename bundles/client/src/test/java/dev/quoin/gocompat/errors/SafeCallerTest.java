package dev.quoin.gocompat.errors;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The two calls that the Spring Boot starter 1.4 makes. */
final class SafeCallerTest {
    @Test
    void passesTheFailureOfATaskToTheHandler() {
        IOException failure = new IOException("broken");
        List<Throwable> handled = new ArrayList<>();
        SafeCaller.Task failing = () -> {
            throw failure;
        };
        assertThat(SafeCaller.run(failing, handled::add)).isFalse();
        assertThat(handled).containsExactly(failure);
    }

    @Test
    void returnsTheFallbackOfACallThatThrows() {
        SafeCaller.Call<String> failing = () -> {
            throw new IOException("broken");
        };
        assertThat(SafeCaller.call(failing, Throwable::getMessage)).isEqualTo("broken");
    }
}
