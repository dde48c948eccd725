package dev.quoin.itests.osgi;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Searches and copies trees of files. */
final class Trees {
    private Trees() {}

    /** Returns the files and directories whose paths below {@code root} match a regular expression, in order. */
    static List<Path> find(Path root, String pattern) throws IOException {
        Pattern wanted = Pattern.compile(pattern);
        try (Stream<Path> files = Files.walk(root)) {
            return files.filter(file ->
                            wanted.matcher(root.relativize(file).toString()).matches())
                    .sorted()
                    .toList();
        }
    }

    /** Leaves out what a build has written. */
    static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path target = to.resolve(from.relativize(file));
                if (!target.toString().contains("/target/")) {
                    Files.createDirectories(target.getParent());
                    Files.copy(file, target);
                }
            }
        }
    }
}
