package dev.quoin.deploy.local;

import dev.quoin.deploy.format.Artifact;
import dev.quoin.deploy.format.DeployException;
import dev.quoin.deploy.format.Sha256;
import dev.quoin.os.FailureText;
import dev.quoin.os.FileModes;
import dev.quoin.os.FileOperations;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Set;

/** Keeps jars by their hash. A jar gets its name only after its content has been verified and synced. Thread-safe. */
public final class JarStore {
    /** A jar is copied once more when it is installed, and the WAL must still find room for a segment. */
    private static final long SPARE_BYTES = 128L << 20;

    private final Path directory;
    private final FileHashes hashes = new FileHashes();

    public JarStore(Path directory) {
        this.directory = directory;
    }

    Path path(String sha256) {
        return directory.resolve(sha256 + ".jar");
    }

    /** Returns whether the jar is here and undamaged. */
    public boolean has(String sha256) {
        try {
            return Sha256.isHash(sha256) && hashes.of(path(sha256)).equals(sha256);
        } catch (IOException absent) {
            return false;
        }
    }

    /** Returns up to {@code length} bytes of a jar. */
    public byte[] read(String sha256, long offset, int length) throws IOException {
        try (FileChannel channel = FileChannel.open(path(sha256))) {
            return Channels.newInputStream(channel.position(offset)).readNBytes(length);
        }
    }

    /** Writes a part of a jar that a signed document names. Several transfers of one jar may share the partial file. */
    public synchronized void write(Artifact jar, long offset, ByteBuffer data) throws DeployException {
        if (offset < 0 || offset > jar.size() - data.remaining()) {
            throw changed(jar);
        } else if (has(jar.sha256())) {
            return;
        }
        try {
            Files.createDirectories(directory, FileModes.ownerOnlyDirectory(directory));
            long needed = 2 * jar.size() + SPARE_BYTES;
            if (!Files.exists(partial(jar)) && Files.getFileStore(directory).getUsableSpace() < needed) {
                throw new DeployException(jar.label() + " needs " + (needed >> 20) + " MiB of free space in "
                        + directory + "; free some space on the member's disk");
            }
            try (FileChannel channel =
                    FileChannel.open(partial(jar), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
                channel.position(offset);
                while (data.hasRemaining()) {
                    channel.write(data);
                }
            }
        } catch (IOException e) {
            throw unwritable(jar, e);
        }
    }

    /** Verifies the parts that were written, and makes them the jar. */
    public synchronized void commit(Artifact jar) throws DeployException {
        if (has(jar.sha256())) {
            return;
        }
        try {
            if (!Sha256.of(partial(jar)).equals(jar.sha256())) {
                Files.delete(partial(jar));
                throw changed(jar);
            }
            FileOperations.syncFile(partial(jar));
            FileOperations.rename(partial(jar), path(jar.sha256()));
            FileOperations.syncDirectory(directory);
        } catch (IOException e) {
            throw unwritable(jar, e);
        }
    }

    /** Copies an installed jar into the store. */
    synchronized Artifact add(Path file) throws DeployException {
        Artifact jar = Artifact.of(file);
        try {
            if (!has(jar.sha256())) {
                Files.createDirectories(directory, FileModes.ownerOnlyDirectory(directory));
                Files.copy(file, partial(jar), StandardCopyOption.REPLACE_EXISTING);
                commit(jar);
            }
            return jar;
        } catch (IOException e) {
            throw unwritable(jar, e);
        }
    }

    /** Deletes the jars and partial files of all other hashes. */
    public synchronized void retain(Set<String> wanted) throws IOException {
        if (Files.isDirectory(directory)) {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*.{jar,part}")) {
                for (Path file : files) {
                    if (!wanted.contains(String.valueOf(file.getFileName()).replaceFirst("\\..*", ""))) {
                        FileOperations.delete(file);
                    }
                }
            }
        }
    }

    private Path partial(Artifact jar) {
        return directory.resolve(jar.sha256() + ".part");
    }

    private static DeployException changed(Artifact jar) {
        return new DeployException("the jar of " + jar.label()
                + " is not the one that was signed: it changed, or its transfer was interrupted; repeat the command");
    }

    private DeployException unwritable(Artifact jar, IOException cause) {
        return new DeployException(
                "cannot store " + jar.label() + " in " + directory + ": " + FailureText.of(cause, directory), cause);
    }
}
