package dev.quoin.os;

import java.nio.file.Files;
import java.nio.file.Path;

/** The files in {@code /etc} and {@code /proc}. Callers must expect each to be missing. */
public final class SystemFiles {
    /**
     * On Windows any user may create {@code \etc} or {@code \proc}, and could so plant a certificate authority. Only
     * administrators can write to this directory, which has Windows's {@code etc\hosts} and {@code etc\services}.
     */
    private static final Path ROOT = Platform.WINDOWS ? windowsDirectory().resolve("System32/drivers") : Path.of("/");

    private SystemFiles() {}

    private static Path windowsDirectory() {
        String directory = System.getenv("SystemRoot");
        return Path.of(directory == null ? "C:\\Windows" : directory);
    }

    /** Returns the path of a file such as {@code hosts}. */
    public static Path etc(String name) {
        return ROOT.resolve("etc").resolve(name);
    }

    /** Returns the path of a file such as {@code self/limits}, which only Linux has. */
    public static Path proc(String name) {
        return ROOT.resolve("proc").resolve(name);
    }

    /** Returns the device that discards what is written to it. */
    public static Path nullDevice() {
        return Path.of(Platform.WINDOWS ? "NUL" : "/dev/null");
    }

    /** Whether Linux's {@code /proc} is mounted. */
    public static boolean hasProc() {
        return Files.isDirectory(proc("self"));
    }
}
