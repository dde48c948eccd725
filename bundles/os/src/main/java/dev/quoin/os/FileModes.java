package dev.quoin.os;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * The permissions of new files. Windows has no file modes: there a file inherits the access control list of its
 * directory, as etcd's files do.
 */
public final class FileModes {
    private FileModes() {}

    /** Returns the attributes that create {@code file} with mode 0600. */
    public static FileAttribute<?>[] ownerOnlyFile(Path file) {
        return of(file, "rw-------");
    }

    /** Returns the attributes that create {@code directory} with mode 0700. */
    public static FileAttribute<?>[] ownerOnlyDirectory(Path directory) {
        return of(directory, "rwx------");
    }

    /** Returns the attributes that create {@code path} with a mode such as {@code rw-r--r--}. */
    public static FileAttribute<?>[] of(Path path, String mode) {
        return hasModes(path)
                ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(mode))}
                : new FileAttribute<?>[0];
    }

    /** Sets the mode of an existing file, if its file system has modes. */
    public static void set(Path path, String mode) throws IOException {
        if (hasModes(path)) {
            Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(mode));
        }
    }

    /** Whether the mode lets every user read the file, or enter the directory. That is so on a file system without modes. */
    public static boolean isOpenToAll(Path path) throws IOException {
        return !hasModes(path)
                || Files.getPosixFilePermissions(path)
                        .contains(
                                Files.isDirectory(path)
                                        ? PosixFilePermission.OTHERS_EXECUTE
                                        : PosixFilePermission.OTHERS_READ);
    }

    private static boolean hasModes(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix");
    }
}
