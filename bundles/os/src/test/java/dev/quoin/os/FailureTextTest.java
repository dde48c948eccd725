package dev.quoin.os;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.nio.charset.MalformedInputException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

class FailureTextTest {
    private final IOException missing = new NoSuchFileException("f");

    @Test
    void addsTheReasonToABarePath() {
        assertThat(FailureText.of(missing)).isEqualTo("f: no such file or directory");
        assertThat(FailureText.of(new AccessDeniedException("f"))).isEqualTo("f: permission denied");
        assertThat(FailureText.of(new FileAlreadyExistsException("f"))).isEqualTo("f: file exists");
        assertThat(FailureText.of(new NotDirectoryException("f"))).isEqualTo("f: not a directory");
        assertThat(FailureText.of(new DirectoryNotEmptyException("f"))).isEqualTo("f: directory not empty");
        assertThat(FailureText.of(new AccessDeniedException("f", null, "locked")))
                .isEqualTo("f: locked");
    }

    @Test
    void explainsOtherBareMessages() {
        assertThat(FailureText.of(new UnknownHostException("h"))).isEqualTo("h: no such host");
        assertThat(FailureText.of(catchThrowable(() -> Long.parseLong("x")))).isEqualTo("invalid number \"x\"");
        assertThat(FailureText.of(new MalformedInputException(1))).contains("character encoding");
        assertThat(FailureText.of(new NoClassDefFoundError("a/B"))).isEqualTo("java.lang.NoClassDefFoundError: a/B");
    }

    @Test
    void neverSaysNull() {
        assertThat(FailureText.of(new EOFException())).isEqualTo("unexpected end of input");
        assertThat(FailureText.of(new ClosedChannelException())).isEqualTo("the connection or file is closed");
        assertThat(FailureText.of(new IllegalStateException())).isEqualTo("java.lang.IllegalStateException");
    }

    @Test
    void skipsOnlyWrappersWithoutAMessageOfTheirOwn() {
        assertThat(FailureText.of(new CompletionException(new UncheckedIOException(missing))))
                .isEqualTo("f: no such file or directory");
        assertThat(FailureText.of(new IOException(missing.getMessage(), missing)))
                .isEqualTo("f: no such file or directory");
        assertThat(FailureText.of(new IOException("invalid key", new IOException("a secret"))))
                .isEqualTo("invalid key");
    }

    @Test
    void keepsTheTypeOfAnUncheckedExceptionThatAWrapperNames() {
        RuntimeException defect = new IllegalStateException("out of order");
        assertThat(FailureText.of(new CompletionException(new IOException(defect))))
                .isEqualTo("java.lang.IllegalStateException: out of order");
        CompletionException awaited = new CompletionException(defect);
        assertThat(FailureText.of(new IOException(awaited.getMessage(), awaited)))
                .isEqualTo("java.lang.IllegalStateException: out of order");
        assertThat(FailureText.of(awaited)).isEqualTo("out of order");
        assertThat(FailureText.of(new IOException(new UncheckedIOException(missing))))
                .isEqualTo("f: no such file or directory");
    }

    @Test
    void doesNotNameAFileTwice() {
        assertThat(FailureText.of(missing, Path.of("f"))).isEqualTo("no such file or directory");
        assertThat(FailureText.of(missing, Path.of("g"))).isEqualTo("f: no such file or directory");
    }

    @Test
    void aDefectOrAnUntoldCauseNeedsItsStackTrace() {
        assertThat(FailureText.isComplete(new IOException("cannot open " + FailureText.of(missing), missing)))
                .isTrue();
        assertThat(FailureText.isComplete(new IOException("cannot open", missing)))
                .isFalse();
        assertThat(FailureText.isComplete(new IOException(new IllegalStateException("defect"))))
                .isFalse();
        assertThat(FailureText.isComplete(new NoClassDefFoundError("a/B"))).isFalse();
    }
}
