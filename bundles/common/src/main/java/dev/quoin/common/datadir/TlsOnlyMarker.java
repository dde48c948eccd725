package dev.quoin.common.datadir;

import dev.quoin.common.file.AtomicFile;
import dev.quoin.os.FileModes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The empty file in a data directory which says that its member speaks no plain text with other members any more. */
public record TlsOnlyMarker(Path dataDir) {

    public Path path() {
        return dataDir.resolve(DataLayout.PEER_TLS_ONLY);
    }

    public boolean exists() {
        return Files.exists(path());
    }

    /**
     * Whether no member of Quoin has opened its data here yet. That includes a directory that was restored from a snapshot, which
     * founds a new cluster.
     */
    public boolean memberIsNew() {
        Path snap = dataDir.resolve(DataLayout.MEMBER).resolve(DataLayout.SNAP);
        return !Files.exists(snap.resolve(DataLayout.BACKEND).resolve(DataLayout.BACKEND_MARKER))
                && !Files.exists(snap.resolve(DataLayout.PROVIDERS));
    }

    public void write() throws IOException {
        if (!Files.isDirectory(dataDir)) {
            Files.createDirectories(dataDir, FileModes.ownerOnlyDirectory(dataDir));
        }
        AtomicFile.write(path(), dataDir.resolve(DataLayout.PEER_TLS_ONLY + ".tmp"), empty -> {});
        AtomicFile.syncDirectory(dataDir);
    }

    public void delete() throws IOException {
        Files.deleteIfExists(path());
    }
}
