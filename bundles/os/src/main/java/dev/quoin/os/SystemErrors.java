package dev.quoin.os;

import java.io.IOException;
import java.util.stream.Stream;

/** Recognizes the operating system's errors by their English messages, since Java reports no error numbers. */
public final class SystemErrors {
    private SystemErrors() {}

    /** Whether a write failed because the disk or the user's quota is full. */
    public static boolean isDiskFull(Throwable failure) {
        return says(
                failure, "No space left", "Disk quota exceeded", "Disc quota exceeded", "not enough space on the disk");
    }

    /** Returns a failure that {@link #isDiskFull} recognizes, for a write that is known not to fit. */
    public static IOException diskFull() {
        return new IOException("No space left on device");
    }

    /** Whether a write failed because the reader has closed the pipe. */
    public static boolean isBrokenPipe(Throwable failure) {
        return says(failure, "Broken pipe", "The pipe is being closed", "The pipe has been ended");
    }

    private static boolean says(Throwable failure, String... phrases) {
        return Stream.of(phrases).anyMatch(String.valueOf(failure.getMessage())::contains);
    }
}
