package dev.quoin.settings.update;

import dev.quoin.common.file.AtomicFile;
import dev.quoin.os.FileOperations;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;

/**
 * The file that lists the jars with which a member starts if its process ends during a deployment. The bundle {@code operations}
 * writes it, and the launcher carries it out before any bundle runs. Its paths are relative to the data directory.
 */
public record FallbackJars(Path dataDirectory) {
    public Path file() {
        return dataDirectory.resolve("quoin.fallback");
    }

    /** Records each file with the jar that is to be copied there, or with none if it is to be deleted. An empty map removes the list. */
    public void write(Map<Path, Optional<Path>> sources) throws IOException {
        Properties list = new Properties();
        sources.forEach((place, source) ->
                list.setProperty(relative(place), source.map(this::relative).orElse("")));
        if (list.isEmpty()) {
            FileOperations.delete(file());
        } else {
            AtomicFile.write(file(), Path.of(file() + ".part"), out -> list.store(Channels.newOutputStream(out), null));
        }
        FileOperations.syncDirectory(dataDirectory);
    }

    private String relative(Path path) {
        return dataDirectory.relativize(path).toString();
    }

    /** Puts the listed jars in place, and returns whether there was a list. It can be repeated after a crash. */
    public boolean restore() throws IOException {
        if (!Files.exists(file())) {
            return false;
        }
        Properties list = new Properties();
        try (InputStream in = Files.newInputStream(file())) {
            list.load(in);
        }
        for (String name : list.stringPropertyNames()) {
            Path place = dataDirectory.resolve(name);
            Path directory = Files.createDirectories(Objects.requireNonNull(place.getParent()));
            String source = list.getProperty(name, "");
            if (source.isEmpty()) {
                FileOperations.delete(place);
            } else {
                AtomicFile.write(
                        place,
                        Path.of(place + ".part"),
                        out -> Files.copy(dataDirectory.resolve(source), Channels.newOutputStream(out)));
            }
            FileOperations.syncDirectory(directory);
        }
        write(Map.of());
        return true;
    }
}
