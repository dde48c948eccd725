package dev.quoin.archiver.store;

import dev.quoin.api.env.Disk;
import dev.quoin.api.env.DiskFile;
import dev.quoin.env.LocalDisk;
import java.io.Closeable;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** An archive in a directory. Its files hold every value and the password hashes, so only their owner can read them. */
public record DirectoryStore(Path directory) implements ArchiveStore {

    private static final String PART = ".part";
    private static final Disk DISK = new LocalDisk();

    /** Creates the directory, takes it for one archiver, and removes what a killed one left. Closing gives it back. */
    public Closeable lock() throws IOException {
        if (Files.exists(directory) && !Files.isDirectory(directory)) {
            throw new IOException(directory + " is not a directory");
        }
        DISK.createDirectories(directory);
        Path file = directory.resolve(".lock");
        DiskFile lock = DISK.exists(file) ? DISK.open(file) : DISK.create(file);
        if (!lock.tryLock()) {
            lock.close();
            throw new IOException(
                    "another archiver is writing to " + directory + "; stop it first, or use another directory");
        }
        for (String name : list(".archive-")) {
            if (name.endsWith(PART)) {
                delete(name);
            }
        }
        return lock::close;
    }

    /** A new file that is not part of the archive. The caller deletes it. */
    public Path newFile() throws IOException {
        try {
            return Files.createTempFile(directory, ".archive-", PART);
        } catch (NoSuchFileException e) {
            // The lock went with it.
            throw new RefusedException(
                    directory + " no longer exists; restore or mount the directory, and start the archiver again");
        } catch (FileSystemException e) {
            throw new IOException(
                    "cannot write to " + directory + ": "
                            + Objects.requireNonNullElse(e.getReason(), "permission denied"),
                    e);
        }
    }

    @Override
    public void put(String name, InputStream content) throws IOException {
        Path part = newFile();
        try (FileChannel out = FileChannel.open(part, StandardOpenOption.WRITE)) {
            content.transferTo(Channels.newOutputStream(out));
            out.force(true);
            DISK.rename(part, directory.resolve(name));
        } finally {
            Files.deleteIfExists(part);
        }
        DISK.syncDirectory(directory);
    }

    @Override
    public InputStream get(String name) throws IOException {
        try {
            return Files.newInputStream(directory.resolve(name));
        } catch (NoSuchFileException e) {
            throw new FileNotFoundException(name + " does not exist");
        }
    }

    @Override
    public void list(String prefix, Consumer<String> each) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            files.map(file -> file.getFileName().toString())
                    .filter(name -> name.startsWith(prefix))
                    .forEach(each);
        } catch (NoSuchFileException e) {
            throw new RefusedException(directory + " does not exist; check the archive's path");
        } catch (java.nio.file.NotDirectoryException e) {
            throw new IOException(directory + " is not a directory", e);
        }
    }

    @Override
    public void delete(String name) throws IOException {
        Files.deleteIfExists(directory.resolve(name));
    }
}
