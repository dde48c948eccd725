package dev.quoin.common.file;

import dev.quoin.os.FileOperations;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.util.Set;

/** Writes a file that appears complete or not at all. A member's own data goes through the {@code Disk} service instead. */
public final class AtomicFile {
    private AtomicFile() {}

    public interface Content {
        void writeTo(FileChannel channel) throws IOException;
    }

    /** Writes and syncs {@code part}, then renames it to {@code file}. A failure leaves no {@code part} behind. */
    public static void write(Path file, Path part, Content content, FileAttribute<?>... attributes) throws IOException {
        Files.deleteIfExists(part);
        try {
            try (FileChannel channel = FileChannel.open(
                    part, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), attributes)) {
                content.writeTo(channel);
                channel.force(true);
            }
            FileOperations.rename(part, file);
        } finally {
            Files.deleteIfExists(part);
        }
    }

    /** Makes the renames in a directory durable. */
    public static void syncDirectory(Path directory) throws IOException {
        try {
            FileOperations.syncDirectory(directory);
        } catch (AccessDeniedException e) {
            // A directory that this user may write to but not list cannot be synced, and the file is in place already.
        }
    }
}
