package dev.quoin.settings.update;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/**
 * Names the file in which a bundle update is stored. The update of the distribution's {@code NAME.jar} is
 * {@code NAME.replaces-<SHA-256 of that jar>.jar}, so it applies to no other build of that jar.
 */
public final class UpdateNames {
    private static final String REPLACES = ".replaces-";

    private UpdateNames() {}

    /** Returns the file name for an update of {@code jar}. This reads the whole jar. */
    public static String of(Path jar) throws IOException {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(jar));
            return prefix(jar) + HexFormat.of().formatHex(hash) + ".jar";
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JVM has SHA-256", e);
        }
    }

    /** Returns the part of the file name that precedes the hash, without reading {@code jar}. */
    public static String prefix(Path jar) {
        return String.valueOf(jar.getFileName()).replaceFirst("\\.jar$", "") + REPLACES;
    }

    /** Returns whether the file name of an update records the jar that it replaced. */
    public static boolean recordsOriginal(String fileName) {
        return fileName.contains(REPLACES);
    }
}
