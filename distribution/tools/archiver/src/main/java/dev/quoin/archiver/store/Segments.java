package dev.quoin.archiver.store;

import com.google.protobuf.CodedOutputStream;
import dev.quoin.rpc.archive.LogBatch;
import dev.quoin.rpc.archive.LogSegment;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Objects;
import java.util.zip.Deflater;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/** The encoding of a segment: a {@link LogSegment} in gzip. Encoded segments that follow one another can be concatenated. */
public final class Segments {

    /** Far above a segment and the largest request. */
    private static final int BYTES_MAX = 1 << 30;

    private static final int BUFFER_BYTES = 1 << 16;

    private Segments() {}

    public static byte[] encode(LogSegment segment) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        encode(segment, bytes);
        return bytes.toByteArray();
    }

    /** Closes the target. */
    public static void encode(LogSegment segment, OutputStream target) throws IOException {
        try (target;
                OutputStream gzip = new FastGzip(target)) {
            CodedOutputStream out = CodedOutputStream.newInstance(gzip, BUFFER_BYTES);
            segment.writeTo(out);
            out.flush();
        }
    }

    /** Reads and checks all of a segment that is not encrypted. */
    public static LogSegment read(ArchiveStore store, ArchiveFile file) throws IOException {
        try (InputStream in = store.get(file.name())) {
            return decode(file, in.readNBytes(BYTES_MAX));
        }
    }

    /** Also compares the entries with the name of the file. */
    public static LogSegment decode(ArchiveFile file, byte[] stored) throws DamagedFileException {
        LogSegment segment;
        try (InputStream gzip = new GZIPInputStream(new ByteArrayInputStream(stored), BUFFER_BYTES)) {
            segment = LogSegment.parseFrom(gzip.readNBytes(BYTES_MAX));
        } catch (IOException e) {
            throw new DamagedFileException(file, Objects.requireNonNullElse(e.getMessage(), "it is truncated"));
        }
        long index = file.first() - 1;
        for (LogBatch batch : segment.getBatchesList()) {
            index += batch.getEntriesCount();
            if (index != batch.getLast().getIndex()) {
                throw new DamagedFileException(file, "it holds other entries than its name says");
            }
        }
        if (index != file.last() || segment.getBatchesCount() == 0) {
            throw new DamagedFileException(file, "it ends at entry " + index);
        }
        return segment;
    }

    private static final class FastGzip extends GZIPOutputStream {
        FastGzip(OutputStream target) throws IOException {
            super(target, BUFFER_BYTES);
            def.setLevel(Deflater.BEST_SPEED);
        }
    }
}
