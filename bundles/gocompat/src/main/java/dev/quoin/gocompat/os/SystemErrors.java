package dev.quoin.gocompat.os;

import java.util.stream.Stream;

/** Recognizes the operating system's errors by their English messages, since Java reports no error numbers. */
public final class SystemErrors {
    private SystemErrors() {}

    /** Whether a write failed because the disk or the user's quota is full. */
    public static boolean isDiskFull(Throwable failure) {
        return says(
                failure, "No space left", "Disk quota exceeded", "Disc quota exceeded", "not enough space on the disk");
    }

    /** Whether a write failed because the reader has closed the pipe. */
    public static boolean isBrokenPipe(Throwable failure) {
        return says(failure, "Broken pipe", "The pipe is being closed", "The pipe has been ended");
    }

    private static boolean says(Throwable failure, String... phrases) {
        return Stream.of(phrases).anyMatch(String.valueOf(failure.getMessage())::contains);
    }
}
