package dev.quoin.env;

import dev.quoin.api.env.Disk;
import dev.quoin.api.env.DiskFile;
import dev.quoin.os.FileIdentity;
import dev.quoin.os.FileModes;
import dev.quoin.os.FileOperations;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file system of this machine.
 *
 * <p>With {@code --unsafe-no-fsync} nothing is synced: what was written survives the process, not the machine.
 */
public class LocalDisk implements Disk {

    private static final Logger LOG = LoggerFactory.getLogger(LocalDisk.class);

    private final ReservedSpace space;
    private volatile boolean synced = true;

    public LocalDisk() {
        this(new ReservedSpace(new BlockAllocator(BlockAllocator.FALLOCATE), LocalDisk::freeBytes));
    }

    LocalDisk(ReservedSpace space) {
        this.space = space;
    }

    /** Whether syncs reach the disk from now on. */
    final void sync(boolean reallySync) {
        synced = reallySync;
        if (!reallySync) {
            LOG.warn("--unsafe-no-fsync: nothing is synced to the disk; if this machine stops, acknowledged writes are"
                    + " lost and the data directory may be damaged. Never use this for data that matters");
        }
    }

    @Override
    public boolean exists(Path path) {
        return Files.exists(path, LinkOption.NOFOLLOW_LINKS);
    }

    @Override
    public List<String> list(Path directory) throws IOException {
        try (Stream<Path> children = Files.list(directory)) {
            return children.map(child -> String.valueOf(child.getFileName()))
                    .sorted()
                    .toList();
        } catch (NoSuchFileException | NotDirectoryException e) {
            return List.of();
        } catch (AccessDeniedException e) {
            throw explained(e);
        }
    }

    @Override
    public void createDirectories(Path directory) throws IOException {
        try {
            space.write(
                    directory, 0, () -> Files.createDirectories(directory, FileModes.ownerOnlyDirectory(directory)));
        } catch (AccessDeniedException e) {
            throw explained(e);
        } catch (FileAlreadyExistsException e) {
            throw new FileAlreadyExistsException(e.getFile(), null, "not a directory");
        }
    }

    @Override
    public DiskFile create(Path file) throws IOException {
        return file(file, () -> {
            List<FileChannel> created = new ArrayList<>(1);
            space.write(file, 0, () -> created.add(createOwnerOnly(file)));
            return created.get(0);
        });
    }

    @Override
    public DiskFile open(Path file) throws IOException {
        return file(file, () -> FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE));
    }

    @Override
    public DiskFile openReadOnly(Path file) throws IOException {
        return file(file, () -> FileChannel.open(file, StandardOpenOption.READ));
    }

    private static FileChannel createOwnerOnly(Path file) throws IOException {
        return FileChannel.open(
                file,
                Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.READ, StandardOpenOption.WRITE),
                FileModes.ownerOnlyFile(file));
    }

    private interface Opening {
        FileChannel open() throws IOException;
    }

    private DiskFile file(Path file, Opening opening) throws IOException {
        FileChannel channel;
        try {
            channel = opening.open();
        } catch (AccessDeniedException e) {
            throw explained(e);
        }
        try {
            return new LocalFile(file, channel, HeldLocks.claimOf(file), () -> synced, space);
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    /** The JDK's message is the bare path. */
    private static AccessDeniedException explained(AccessDeniedException e) {
        return new AccessDeniedException(e.getFile(), e.getOtherFile(), "permission denied");
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        space.write(to, 0, () -> FileOperations.rename(from, to));
    }

    @Override
    public void link(Path file, Path second) throws IOException {
        try {
            FileOperations.link(file, second);
        } catch (FileAlreadyExistsException e) {
            throw e;
        } catch (UnsupportedOperationException | FileSystemException e) {
            LOG.debug("cannot hard-link {}; copying it", file, e);
            copy(file, second);
        }
    }

    private void copy(Path file, Path second) throws IOException {
        try (FileChannel from = FileChannel.open(file, StandardOpenOption.READ);
                FileChannel to = createOwnerOnly(second)) {
            long at = 0;
            while (at < from.size()) {
                // Java's transferTo first tries a call for sockets on Windows, which fails under Wine.
                at += to.transferFrom(from, at, from.size() - at);
            }
            if (synced) {
                to.force(true);
            }
        }
    }

    @Override
    public void delete(Path path) throws IOException {
        if (exists(path)) {
            Files.walkFileTree(path, new Deletion(FileOperations::delete, this::syncDirectory));
        }
    }

    @Override
    public void discard(Path path) throws IOException {
        if (exists(path)) {
            Files.walkFileTree(path, new Deletion(this::discardFile, this::syncDirectory));
        }
    }

    private void discardFile(Path file) throws IOException {
        // For a link this is the link's own size, since its target is not ours to free.
        long bytes = Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
                .size();
        if (bytes <= Deletion.PIECE_BYTES || FileIdentity.mayHaveOtherNames(file)) {
            FileOperations.delete(file);
            return;
        }
        try (FileChannel open = FileChannel.open(file, StandardOpenOption.WRITE)) {
            Files.delete(file);
            for (long left = open.size() - Deletion.PIECE_BYTES; left > 0; left -= Deletion.PIECE_BYTES) {
                open.truncate(left);
                if (synced) {
                    open.force(true);
                }
            }
        }
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        if (!synced) {
            return;
        }
        try {
            FileOperations.syncDirectory(directory);
        } catch (AccessDeniedException e) {
            // Only a directory that may be listed can be synced. The member's own can be; the one above them need not
            // be.
            LOG.debug("cannot sync {}, because this user may not list it", directory, e);
        }
    }

    @Override
    public long usableBytes(Path path) throws IOException {
        return space.usableBytes(path);
    }

    @Override
    public void withReservedSpace(Path path, long bytes, Write write) throws IOException {
        space.write(path, bytes, write);
    }

    private static long freeBytes(Path existing) throws IOException {
        // The file store knows why there is an error, and reads the list of everything that is mounted for it.
        long usable = existing.toFile().getUsableSpace();
        return usable > 0 ? usable : Files.getFileStore(existing).getUsableSpace();
    }
}
