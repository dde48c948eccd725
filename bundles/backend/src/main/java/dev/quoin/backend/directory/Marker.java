package dev.quoin.backend.directory;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.DamagedStoreException;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/**
 * Names the directory in use and the configured engine that it was chosen under.
 *
 * <p>Format, UTF-8, each line ended by a newline; the sum is CRC-32C over all bytes before its line:
 *
 * <pre>
 * quoin-backend 1
 * directory xodus-3
 * configured xodus
 * crc32c 0123abcd
 * </pre>
 *
 * @param directory {@code <engine>-<generation>}
 * @param configured the value of {@code storage-backend}, empty where none was given
 */
public record Marker(String directory, String configured) {

    private static final String HEAD = "quoin-backend 1\n";

    public static final long FIRST_GENERATION = 1;

    public Marker {
        if (directory.lastIndexOf('-') < 1 || directory.indexOf('\n') >= 0 || configured.indexOf('\n') >= 0) {
            throw new IllegalArgumentException("directory " + directory + ", configured " + configured);
        }
    }

    public String engine() {
        return directory.substring(0, directory.lastIndexOf('-'));
    }

    /** The directory for a next generation, on this engine or another. */
    public String next(String engine) throws BackendException {
        try {
            long generation = Long.parseLong(directory.substring(directory.lastIndexOf('-') + 1));
            return engine + "-" + (generation + 1);
        } catch (NumberFormatException e) {
            throw new BackendException("backend directory " + directory + " has no generation", e);
        }
    }

    /** The directory two generations on, because a running defragmentation may be using {@link #next}. */
    public String afterNext(String engine) throws BackendException {
        return new Marker(next(engine), configured).next(engine);
    }

    public byte[] encode() {
        String body = HEAD + "directory " + directory + "\nconfigured " + configured + "\n";
        return (body + sumLine(body)).getBytes(StandardCharsets.UTF_8);
    }

    public static Marker decode(byte[] bytes) throws BackendException {
        String text = new String(bytes, StandardCharsets.UTF_8);
        String[] lines = text.split("\n", -1);
        if (lines.length == 5 && text.startsWith(HEAD) && lines[4].isEmpty()) {
            String body = text.substring(0, text.length() - lines[3].length() - 1);
            if (text.equals(body + sumLine(body))
                    && lines[1].startsWith("directory ")
                    && lines[2].startsWith("configured ")) {
                return new Marker(
                        lines[1].substring("directory ".length()), lines[2].substring("configured ".length()));
            }
        }
        throw new DamagedStoreException("the backend marker is damaged");
    }

    private static String sumLine(String body) {
        CRC32C crc = new CRC32C();
        crc.update(body.getBytes(StandardCharsets.UTF_8));
        return String.format("crc32c %08x%n", crc.getValue()).replace("\r", "");
    }
}
