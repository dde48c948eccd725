package dev.quoin.launcher.flags;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;

/** The release and the source revision of this build. */
public final class Build {
    private Build() {}

    /** Returns Quoin's version, such as 2.0.0. */
    public static String release() throws IOException {
        return recorded("release.txt");
    }

    /** Returns the revision, or "not recorded". */
    public static String revision() throws IOException {
        return recorded("revision.txt");
    }

    private static String recorded(String resource) throws IOException {
        try (InputStream in = Build.class.getResourceAsStream(resource)) {
            String value = in == null ? "" : new String(in.readAllBytes(), StandardCharsets.UTF_8).strip();
            return value.isEmpty() || value.startsWith("$") ? "not recorded" : value;
        }
    }
}
