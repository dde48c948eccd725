package dev.quoin.karaf;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The record of the features that the user chose, one on each line. It outlives this bundle, and other releases read it. */
record Choice(Path file) {
    /** Empty if nothing is recorded. An empty set is a choice too: only what the application needs. */
    Optional<Set<String>> read() throws IOException {
        return Files.exists(file) ? Optional.of(new TreeSet<>(Files.readAllLines(file))) : Optional.empty();
    }

    void write(Set<String> names) throws IOException {
        if (!read().equals(Optional.of(names))) {
            Files.write(file, names);
        }
    }

    void forget() throws IOException {
        Files.deleteIfExists(file);
    }
}
