package dev.quoin.exam;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.apache.commons.io.FileUtils;
import org.apache.commons.io.IOUtils;

/** The files that this jar carries. Each directory is unpacked at its first use and deleted when the JVM ends. */
final class Carried {
    private static final Map<String, Path> UNPACKED = new HashMap<>();
    private static final Map<String, Closeable> READERS = new ConcurrentHashMap<>();

    private Carried() {}

    /** @param name {@code quoin}, {@code equinox} or {@code karaf} */
    static synchronized Path directory(String name) {
        return UNPACKED.computeIfAbsent(name, Carried::unpack);
    }

    /** Closes {@code reader} before a directory is deleted, because Windows does not delete an open jar. */
    static void closeBeforeDeleting(String name, Closeable reader) {
        READERS.put(name, reader);
    }

    static String karafVersion() {
        try (InputStream in = resource("karaf-version.txt")) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Path unpack(String name) {
        try (ZipInputStream zip = new ZipInputStream(resource("carried.zip"))) {
            Path directory = Files.createTempDirectory("quoin-exam-" + name + "-");
            Runtime.getRuntime().addShutdownHook(new Thread(() -> delete(name, directory)));
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                if (!entry.isDirectory() && entry.getName().startsWith(name + "/")) {
                    Path file = directory.resolve(entry.getName());
                    FileUtils.copyToFile(zip, file.toFile());
                }
            }
            return directory.resolve(name);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot unpack " + name + " into the temporary directory", e);
        }
    }

    private static void delete(String name, Path directory) {
        IOUtils.closeQuietly(READERS.get(name));
        FileUtils.deleteQuietly(directory.toFile());
    }

    private static InputStream resource(String name) throws IOException {
        InputStream in = Carried.class.getResourceAsStream(name);
        if (in == null) {
            throw new IOException(name + " is not in the jar");
        }
        return in;
    }
}
