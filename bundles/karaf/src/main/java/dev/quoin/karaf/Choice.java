package dev.quoin.karaf;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The record of the features that the user chose, one on each line. It outlives this bundle, and other releases read it.
 *
 * @param file the record in Karaf's {@code data/}, which every release keeps up to date
 * @param copy stands in for the record after {@code bin/karaf clean}. Karaf's {@code etc/} may be read-only
 */
record Choice(Path file, Path copy) {
    private static final Logger LOG = LoggerFactory.getLogger(Choice.class);
    private static final String NAME = "quoin-features";

    static Choice in(Path data, Path etc) {
        return new Choice(data.resolve(NAME), etc.resolve(NAME));
    }

    /** Empty if nothing is recorded. An empty set is a choice too: only what the application needs. */
    Optional<Set<String>> read() throws IOException {
        return read(Files.exists(file) ? file : copy);
    }

    void write(Set<String> names) throws IOException {
        write(file, names);
        try {
            write(copy, names);
        } catch (IOException e) {
            LOG.warn("'bin/karaf clean' would lose the chosen features {}: {}", names, e.toString());
        }
    }

    void forget() throws IOException {
        Files.deleteIfExists(file);
        try {
            Files.deleteIfExists(copy);
        } catch (IOException e) {
            LOG.warn("'bin/karaf clean' would bring back an earlier choice of features: {}", e.toString());
        }
    }

    private static Optional<Set<String>> read(Path path) throws IOException {
        return Files.exists(path) ? Optional.of(new TreeSet<>(Files.readAllLines(path))) : Optional.empty();
    }

    private static void write(Path path, Set<String> names) throws IOException {
        if (!read(path).equals(Optional.of(names))) {
            Files.write(path, names);
        }
    }
}
