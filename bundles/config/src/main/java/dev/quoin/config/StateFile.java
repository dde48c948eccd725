package dev.quoin.config;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.TreeMap;

/** The last good configurations on disk: a properties file of whole keys and their JSON, replaced atomically. */
record StateFile(Path file, String prefix) {
    /** The JSON by PID. Keys of another prefix are left out. */
    Map<String, String> read() throws IOException {
        Properties saved = new Properties();
        try (InputStream in = Files.newInputStream(file)) {
            saved.load(in);
        } catch (NoSuchFileException e) {
            return Map.of();
        } catch (IllegalArgumentException e) {
            throw new IOException("the file is damaged", e);
        }
        Map<String, String> texts = new TreeMap<>();
        saved.stringPropertyNames().stream()
                .filter(key -> key.startsWith(prefix))
                .forEach(key -> texts.put(key.substring(prefix.length()), saved.getProperty(key)));
        return texts;
    }

    void write(Map<String, JsonConfiguration> configurations) throws IOException {
        Properties saved = new Properties();
        configurations.forEach((pid, configuration) -> saved.setProperty(prefix + pid, configuration.text()));
        Path directory = Files.createDirectories(
                Objects.requireNonNull(file.toAbsolutePath().getParent()));
        // Only its owner can read a temporary file; configurations may hold secrets.
        Path next = Files.createTempFile(directory, "quoin.config", ".new");
        try {
            try (FileChannel channel = FileChannel.open(next, StandardOpenOption.WRITE)) {
                saved.store(Channels.newOutputStream(channel), "The cluster's last good configurations");
                channel.force(true);
            }
            Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(next);
        }
    }
}
