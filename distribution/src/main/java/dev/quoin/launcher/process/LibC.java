package dev.quoin.launcher.process;

import com.sun.jna.Library;
import com.sun.jna.Native;
import java.io.IOException;
import java.nio.file.Path;

/** The C library, for the few calls that the JDK does not make. It is reached through JNA, which is loaded on the first use. */
final class LibC {
    private LibC() {}

    /**
     * The calls that an interface names.
     *
     * @param scratch where the native part of JNA may be put
     * @throws IOException where nothing native can be loaded
     */
    static <T extends Library> T calls(Class<T> calls, Path scratch) throws IOException {
        System.setProperty("jna.tmpdir", scratch.toString());
        System.setProperty("jna.nosys", "true");
        try {
            return Native.load("c", calls);
        } catch (LinkageError e) {
            throw new IOException("no native library: " + e.getMessage(), e);
        }
    }
}
