package dev.quoin.launcher.offline;

import dev.quoin.launcher.framework.FrameworkFacts;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.util.List;
import java.util.function.Consumer;

/**
 * Copies the bundles in a data directory that belong to the tool's user or to root. Root must not run code that the member's user
 * can write, so the framework loads only these private copies.
 */
final class OwnedFiles {
    private OwnedFiles() {}

    /** Gives {@code copy} the layout of the data directory, and reports each file that is left out. */
    static void copy(Path dataDirectory, Path copy, UserPrincipal user, Consumer<String> skipped) throws IOException {
        for (String name : List.of(FrameworkFacts.BUNDLES, FrameworkFacts.UPDATES)) {
            if (!Files.isDirectory(dataDirectory.resolve(name))) {
                continue;
            }
            Path target = Files.createDirectories(copy.resolve(name));
            try (DirectoryStream<Path> files =
                    Files.newDirectoryStream(dataDirectory.resolve(name), "[!.]*.{jar,uninstalled}")) {
                for (Path file : files) {
                    if (!Files.isRegularFile(file)) {
                        continue;
                    }
                    UserPrincipal owner = Files.getOwner(file);
                    if (owner.equals(user) || owner.getName().equals("root")) {
                        Files.copy(file, target.resolve(file.getFileName()));
                    } else {
                        skipped.accept("not loading " + file + ": run this command as its owner, " + owner.getName());
                        // Without its update, an engine might not understand the store.
                        Files.deleteIfExists(
                                copy.resolve(FrameworkFacts.BUNDLES).resolve(file.getFileName()));
                    }
                }
            }
        }
    }
}
