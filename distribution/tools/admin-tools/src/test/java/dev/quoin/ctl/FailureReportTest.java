package dev.quoin.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.NotDirectoryException;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.CommandSpec;

class FailureReportTest {
    @Test
    void aFileErrorHasItsReason() {
        assertThat(errorOf(() -> {
                    throw new UncheckedIOException(new NotDirectoryException("data"));
                }))
                .isEqualTo("tool: data: not a directory");
    }

    @Test
    void aFullHeapIsReportedWithoutAStackTrace() {
        assertThat(errorOf(() -> {
                    throw new OutOfMemoryError("Java heap space");
                }))
                .isEqualTo("tool: out of memory (Java heap space);"
                        + " raise the heap, for example with QUOIN_JAVA_OPTS=-Xmx2g");
    }

    private static String errorOf(Runnable command) {
        StringWriter errors = new StringWriter();
        int status = Commands.parser(CommandSpec.wrapWithoutInspection(command).name("tool"))
                .setErr(new PrintWriter(errors))
                .execute();
        assertThat(status).isEqualTo(1);
        return errors.toString().strip();
    }
}
