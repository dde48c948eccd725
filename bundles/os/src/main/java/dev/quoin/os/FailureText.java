package dev.quoin.os;

import java.io.EOFException;
import java.io.UncheckedIOException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/**
 * Describes an exception for a user. Many of the JDK's exceptions give their reason only by their type: the message is
 * just a path or a host name, or is null.
 */
public final class FailureText {
    private static final int CAUSES_MAX = 10;

    private FailureText() {}

    /** Returns what went wrong, such as {@code /etc/ca.pem: permission denied}. */
    public static String of(Throwable failure) {
        Throwable inner = unwrap(failure);
        String message = inner.getMessage();
        if (inner instanceof FileSystemException file && file.getReason() == null) {
            return (message == null ? "" : message + ": ") + reason(file);
        } else if (inner instanceof CharacterCodingException) {
            return "the text is not valid in its character encoding";
        } else if (message == null || message.isBlank()) {
            return reason(inner);
        } else if (inner instanceof UnknownHostException && !message.contains(" ")) {
            return message + ": no such host";
        } else if (inner instanceof NumberFormatException) {
            return message.replace("For input string:", "invalid number");
        }
        // The message of a NoClassDefFoundError, for example, is only the name of the class.
        return inner instanceof Error ? inner.toString() : message;
    }

    /**
     * As {@link #of(Throwable)}, for a message that has named a file already. Any other file is still named.
     *
     * @param file a path, or its text
     */
    public static String of(Throwable failure, Object file) {
        String text = of(failure);
        String prefix = file + ": ";
        return text.startsWith(prefix) ? text.substring(prefix.length()) : text;
    }

    /** Whether a stack trace adds nothing for a user: the exceptions are checked, and the text tells all causes. */
    public static boolean isComplete(Throwable failure) {
        String text = of(failure);
        Throwable cause = failure;
        for (int i = 0; cause != null && i < CAUSES_MAX; i++, cause = cause.getCause()) {
            if (cause instanceof RuntimeException || cause instanceof Error || !text.contains(of(cause))) {
                return false;
            }
        }
        return cause == null;
    }

    /** Skips the wrappers that have no message of their own, such as {@code new UncheckedIOException(cause)}. */
    private static Throwable unwrap(Throwable failure) {
        Throwable inner = failure;
        for (int i = 0; i < CAUSES_MAX; i++) {
            Throwable cause = inner.getCause();
            String message = inner.getMessage();
            if (cause == null
                    || message == null
                    || namesUncheckedCause(inner, cause)
                    || !(message.equals(cause.toString()) || message.equals(cause.getMessage()))) {
                break;
            }
            inner = cause;
        }
        return inner;
    }

    /** Whether a wrapper reports a defect, such as a plugin's, whose author needs the exception's type. */
    private static boolean namesUncheckedCause(Throwable wrapper, Throwable wrapped) {
        Throwable cause = isFromFuture(wrapped) ? wrapped.getCause() : wrapped;
        return cause instanceof RuntimeException
                && !(cause instanceof UncheckedIOException || isFromFuture(cause) || isFromFuture(wrapper))
                && cause.toString().equals(wrapper.getMessage());
    }

    private static boolean isFromFuture(Throwable failure) {
        return failure instanceof CompletionException || failure instanceof ExecutionException;
    }

    private static String reason(Throwable failure) {
        if (failure instanceof NoSuchFileException) {
            return "no such file or directory";
        } else if (failure instanceof AccessDeniedException) {
            return "permission denied";
        } else if (failure instanceof FileAlreadyExistsException) {
            return "file exists";
        } else if (failure instanceof NotDirectoryException) {
            return "not a directory";
        } else if (failure instanceof DirectoryNotEmptyException) {
            return "directory not empty";
        } else if (failure instanceof EOFException) {
            return "unexpected end of input";
        } else if (failure instanceof ClosedChannelException) {
            return "the connection or file is closed";
        }
        return failure.getClass().getName();
    }
}
