package dev.quoin.launcher.flags;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;

/** The source revision of this build. */
public final class Build {
    private static final String RESOURCE = "revision.txt";

    private Build() {}

    /** Returns the revision, or "not recorded". */
    public static String revision() throws IOException {
        try (InputStream in = Build.class.getResourceAsStream(RESOURCE)) {
            String revision = in == null ? "" : new String(in.readAllBytes(), StandardCharsets.UTF_8).strip();
            return revision.isEmpty() || revision.startsWith("$") ? "not recorded" : revision;
        }
    }
}
