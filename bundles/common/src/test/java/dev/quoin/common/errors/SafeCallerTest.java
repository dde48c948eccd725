package dev.quoin.common.errors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.itests.support.CarelessException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SafeCallerTest {
    private final List<Throwable> failures = new ArrayList<>();

    private static <X extends Throwable> String raise(X thrown) throws X {
        throw thrown;
    }

    @Test
    void theHandlerGetsEveryKindOfFailureInAPrintableForm() {
        assertThat(SafeCaller.run(() -> {}, failures::add)).isTrue();
        for (Throwable thrown : List.of(new IOException(), new StackOverflowError(), new CarelessException())) {
            assertThat(SafeCaller.run(() -> raise(thrown), failures::add)).isFalse();
            String text = SafeCaller.call(() -> raise(thrown), Throwable::toString);
            assertThat(text).contains(thrown.getClass().getName());
        }
        assertThat(failures)
                .hasExactlyElementsOfTypes(IOException.class, StackOverflowError.class, UnprintableException.class);
    }

    @Test
    void aFailureToCloseDoesNotHideTheFirstFailure() {
        IOException first = new IOException("first");
        IOException second = new IOException("second");
        for (IOException closing : List.of(first, second)) {
            assertThatThrownBy(() -> SafeCaller.closeOnFailure(() -> raise(closing), () -> raise(first)))
                    .isSameAs(first);
        }
        assertThat(first.getSuppressed()).containsExactly(second);
    }

    @Test
    void onlyAFailureIsCleanedUp() {
        Error error = new StackOverflowError();
        String result = SafeCaller.closeOnFailure(() -> failures.add(error), () -> "open");
        SafeCaller.cleanUpOnFailure(() -> {}, () -> failures.add(error));
        assertThat(result).isEqualTo("open");
        assertThat(failures).isEmpty();

        assertThatThrownBy(() -> SafeCaller.cleanUpOnFailure(() -> raise(error), () -> failures.add(error)))
                .isSameAs(error);
        assertThat(failures).hasSize(1);
    }
}
