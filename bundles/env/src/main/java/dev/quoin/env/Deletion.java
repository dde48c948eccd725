package dev.quoin.env;

import dev.quoin.os.FileOperations;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import org.jspecify.annotations.Nullable;

/** Deletes bottom up, so that a directory is empty when its turn comes, and gives the space back piece by piece. */
final class Deletion extends SimpleFileVisitor<Path> {

    /**
     * Freed between two syncs. With the mount option {@code discard}, ext4 tells the disk of all that was freed since the last
     * sync before the next one returns, which would stall the WAL.
     */
    static final long PIECE_BYTES = 8L << 20;

    private final Step file;
    private final Step directorySync;
    private long freed;

    /** What is done with a path. */
    interface Step {
        void take(Path path) throws IOException;
    }

    /**
     * @param file deletes a file
     * @param directorySync makes what was deleted in a directory durable
     */
    Deletion(Step file, Step directorySync) {
        this.file = file;
        this.directorySync = directorySync;
    }

    @Override
    public FileVisitResult visitFile(Path found, BasicFileAttributes attributes) throws IOException {
        file.take(found);
        freed += attributes.size();
        Path directory = found.getParent();
        if (freed >= PIECE_BYTES && directory != null) {
            directorySync.take(directory);
            freed = 0;
        }
        return FileVisitResult.CONTINUE;
    }

    @Override
    public FileVisitResult postVisitDirectory(Path directory, @Nullable IOException failure) throws IOException {
        if (failure != null) {
            throw failure;
        }
        FileOperations.delete(directory);
        return FileVisitResult.CONTINUE;
    }
}
