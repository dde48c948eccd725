package dev.quoin.common.errors;

import static dev.quoin.common.errors.UnprintableException.printable;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.CarelessException;
import java.io.IOException;
import org.junit.jupiter.api.Test;

final class UnprintableExceptionTest {
    @Test
    void anOrdinaryExceptionIsKeptEvenIfItsCausesFormACycle() {
        IOException first = new IOException();
        first.initCause(new IllegalStateException("second", first));
        assertThat(printable(first)).isSameAs(first);
    }

    @Test
    void theReplacementHasTheNameAndTheStackTraceOfTheOriginal() {
        IOException original = new IOException("outer");
        original.addSuppressed(new CarelessException());
        Throwable replacement = printable(original);
        assertThat(replacement)
                .hasMessageContainingAll("java.io.IOException cannot be printed", "AssertionError")
                .hasNoCause();
        assertThat(replacement.getStackTrace()).isEqualTo(original.getStackTrace());
    }

    @Test
    void anExceptionWithANullStackTraceIsReplaced() {
        assertThat(printable(new Stackless()).getStackTrace()).isNotEmpty();
        assertThat(printable(new IOException(new Stackless()))).isInstanceOf(UnprintableException.class);
    }

    private static final class Stackless extends RuntimeException {
        private static final long serialVersionUID = 1;

        @Override
        public StackTraceElement[] getStackTrace() {
            return null;
        }
    }
}
