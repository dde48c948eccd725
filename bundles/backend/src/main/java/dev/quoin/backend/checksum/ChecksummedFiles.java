package dev.quoin.backend.checksum;

import dev.quoin.api.backend.StoreFiles;
import java.io.IOException;

/** An engine's files, whose values carry the checksums of {@link RecordChecksum}. */
public record ChecksummedFiles(StoreFiles files) implements StoreFiles {

    private static final String SUMS = "+crc32c";

    /** The format name for an engine's files with checksummed values. */
    public static String format(String engine) {
        return engine + SUMS;
    }

    @Override
    public String format() {
        return format(files.format());
    }

    @Override
    public long size() {
        return files.size();
    }

    @Override
    public void forEach(Visitor visitor) throws IOException {
        files.forEach(visitor);
    }
}
