package dev.quoin.config;

import dev.quoin.os.FileOperations;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a framework keeps over a restart: a properties file, replaced atomically. A name is a section's tag and a whole
 * key.
 *
 * <p>It is in the data directory of {@code bin/etcd} or in {@code quoin.data.dir}, and otherwise in the bundle's data
 * area.
 */
final class StateFile {
    private static final Logger LOG = LoggerFactory.getLogger(StateFile.class);

    enum Section {
        /** The last good JSON. Earlier releases have only this section, and skip the others as keys of another prefix. */
        VALUES(""),
        REVISIONS("\0revision "),
        FORCED("\0forced ");

        private final String tag;

        Section(String tag) {
            this.tag = tag;
        }
    }

    private final Path file;
    private final String prefix;
    private final Map<Section, Map<String, String>> sections = new EnumMap<>(Section.class);
    private BooleanSupplier withheld = () -> false;
    private boolean changed;

    private StateFile(Path file, String prefix) {
        this.file = file;
        this.prefix = prefix;
    }

    /** Keys of another prefix are left out. A file that cannot be read is logged, and counts as empty. */
    static StateFile read(Path file, String prefix) {
        StateFile state = new StateFile(file, prefix);
        Properties saved = new Properties();
        try (InputStream in = Files.newInputStream(file)) {
            saved.load(in);
        } catch (NoSuchFileException e) {
            return state;
        } catch (IOException | IllegalArgumentException e) {
            LOG.error("cannot read {}, waiting for the cluster: {}", file, e.toString());
            return state;
        }
        for (Section section : Section.values()) {
            String start = section.tag + prefix;
            Map<String, String> byPid = new TreeMap<>();
            saved.stringPropertyNames().stream()
                    .filter(name -> name.startsWith(start) && name.startsWith("\0") == start.startsWith("\0"))
                    .forEach(name -> byPid.put(name.substring(start.length()), saved.getProperty(name)));
            state.sections.put(section, byPid);
        }
        return state;
    }

    /** While the condition holds, the state is kept only in memory, and {@link #save} deletes the file. */
    synchronized void withholdWhile(BooleanSupplier condition) {
        withheld = condition;
    }

    /** By PID. */
    synchronized Map<String, String> get(Section section) {
        return sections.getOrDefault(section, Map.of());
    }

    synchronized void set(Section section, Map<String, String> byPid) {
        changed |= !byPid.equals(get(section));
        sections.put(section, Map.copyOf(byPid));
    }

    /** Writes the file if it has changed. A failure is logged, and the next call tries again. */
    synchronized void save() {
        try {
            if (withheld.getAsBoolean()) {
                changed = true;
                Files.deleteIfExists(file);
            } else if (changed) {
                write();
                changed = false;
            }
        } catch (IOException e) {
            LOG.error(
                    "cannot write {}; a restart without the cluster would get older configurations: {}",
                    file,
                    e.toString());
        }
    }

    private void write() throws IOException {
        Properties saved = new Properties();
        sections.forEach(
                (section, byPid) -> byPid.forEach((pid, text) -> saved.setProperty(section.tag + prefix + pid, text)));
        Path directory = Files.createDirectories(
                Objects.requireNonNull(file.toAbsolutePath().getParent()));
        // Only its owner can read a temporary file; configurations may hold secrets.
        Path next = Files.createTempFile(directory, "quoin.config", ".new");
        try {
            try (FileChannel channel = FileChannel.open(next, StandardOpenOption.WRITE)) {
                saved.store(Channels.newOutputStream(channel), "The cluster's last good configurations");
                channel.force(true);
            }
            FileOperations.rename(next, file);
        } finally {
            Files.deleteIfExists(next);
        }
    }
}
