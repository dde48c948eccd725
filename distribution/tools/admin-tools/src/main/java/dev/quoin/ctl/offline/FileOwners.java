package dev.quoin.ctl.offline;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import dev.quoin.common.datadir.DataLayout;
import dev.quoin.os.FileIdentity;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Gives each file that root has created among a member's files the owner and group of its directory. Storage engines create files
 * by themselves, so the directories are compared with how they were. What belonged to root before stays root's.
 *
 * <p>The member's user controls these directories. So no link in them is followed, each file is opened relative to its directory,
 * and a directory that has taken the place of the data or WAL directory is left alone.
 */
final class FileOwners {
    static final String ROOT = "root";

    private interface Visitor {
        void visit(Path path, PosixFileAttributeView file, PosixFileAttributes directory) throws IOException;
    }

    private final Path data;
    private final Path wal;
    private final Set<Object> topKeys = new HashSet<>();
    private final Set<Path> alreadyRoots = new HashSet<>();

    /** Notes which files belong to root now. The directories need not exist. */
    FileOwners(Path data, Path wal) throws IOException {
        this.data = data;
        this.wal = wal;
        for (Path top : List.of(data, wal)) {
            if (Files.isDirectory(top)) {
                topKeys.add(FileIdentity.of(Files.readAttributes(top, BasicFileAttributes.class)));
            }
        }
        visitFilesOfRoot((path, file, directory) -> alreadyRoots.add(path));
    }

    void restore() throws IOException {
        visitFilesOfRoot((path, file, directory) -> {
            if (!alreadyRoots.contains(path) && !directory.owner().getName().equals(ROOT)) {
                file.setGroup(directory.group());
                file.setOwner(directory.owner());
            }
        });
    }

    private void visitFilesOfRoot(Visitor visitor) throws IOException {
        visit(data, Set.of(data.resolve(DataLayout.MEMBER), data.resolve(DataLayout.MEMBER_PART))::contains, visitor);
        visit(wal, path -> true, visitor);
    }

    private void visit(Path top, Predicate<Path> wanted, Visitor visitor) throws IOException {
        if (!Files.isDirectory(top)) {
            return;
        }
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(top)) {
            if (entries instanceof SecureDirectoryStream<Path> directory
                    && topKeys.contains(FileIdentity.of(attributes(directory)))) {
                visit(directory, wanted, visitor);
            }
        }
    }

    private static PosixFileAttributes attributes(SecureDirectoryStream<Path> directory) throws IOException {
        return directory.getFileAttributeView(PosixFileAttributeView.class).readAttributes();
    }

    private static void visit(SecureDirectoryStream<Path> directory, Predicate<Path> wanted, Visitor visitor)
            throws IOException {
        PosixFileAttributes parent = attributes(directory);
        for (Path path : directory) {
            if (!wanted.test(path)) {
                continue;
            }
            Path name = path.getFileName();
            try {
                PosixFileAttributeView file =
                        directory.getFileAttributeView(name, PosixFileAttributeView.class, NOFOLLOW_LINKS);
                PosixFileAttributes found = file.readAttributes();
                if ((found.isRegularFile() || found.isDirectory())
                        && found.owner().getName().equals(ROOT)) {
                    visitor.visit(path, file, parent);
                }
                if (found.isDirectory()) {
                    try (SecureDirectoryStream<Path> below = directory.newDirectoryStream(name, NOFOLLOW_LINKS)) {
                        visit(below, any -> true, visitor);
                    }
                }
            } catch (NoSuchFileException e) {
                // A running member has deleted it.
            }
        }
    }
}
