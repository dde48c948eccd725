package dev.quoin.os;

/** Tells Windows from the POSIX systems, such as Linux and macOS. */
final class Platform {
    static final boolean WINDOWS = System.getProperty("os.name", "").startsWith("Windows");

    private Platform() {}
}
