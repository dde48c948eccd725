package dev.quoin.snapshot;

import dev.quoin.api.env.ByteSource;
import dev.quoin.api.env.Disk;
import dev.quoin.api.env.DiskFile;
import dev.quoin.api.env.StoredBytes;
import dev.quoin.api.forwarding.ForwardingDiskFile;
import dev.quoin.api.raft.SnapshotMetadata;
import dev.quoin.api.snapshot.MetadataCodec;
import dev.quoin.api.snapshot.StoredSnapshot;
import dev.quoin.rpc.wire.FieldReader;
import dev.quoin.rpc.wire.FieldStream;
import dev.quoin.rpc.wire.FieldWriter;
import dev.quoin.rpc.wire.MalformedMessageException;
import dev.quoin.rpc.wire.Varint;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.file.Path;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;

/**
 * The bytes of a {@code .snap} file: {@code {1: crc, 2: raftpb.Snapshot}}. Written as etcd 3.4 to 3.6 writes it: zero
 * scalars and empty messages are there, repeated numbers are not packed. Read in any protobuf form.
 */
final class SnapshotCodec {

    private static final int BUFFER_BYTES = 64 << 10;

    /** All fields of a file but the tree. */
    private static final int SMALL_FIELDS_BYTES_MAX = 1 << 20;

    /** The length of fifteen in sixteen checksums as a varint. */
    private static final int USUAL_CRC_BYTES = 5;

    private SnapshotCodec() {}

    /** A file that does not hold a snapshot. The message ends a sentence about the file. */
    static final class DamagedFileException extends IOException {
        private static final long serialVersionUID = 1L;

        DamagedFileException(String message) {
            super(message);
        }
    }

    /**
     * Fills an empty file. The checksum comes first but is known last, so room is left for it; where it turns out shorter
     * than that, the file is written again.
     *
     * @param size that of {@code data}
     */
    static void write(DiskFile file, SnapshotMetadata metadata, ByteSource data, long size) throws IOException {
        byte[] before = new FieldWriter().head(1, size).toByteArray();
        byte[] after =
                new FieldWriter().bytes(2, MetadataCodec.encode(metadata)).toByteArray();
        long length = before.length + size + after.length;
        ByteSource message = target -> {
            target.write(before);
            data.writeTo(target);
            target.write(after);
        };
        int room = 1 + USUAL_CRC_BYTES + 1 + Varint.size(length);
        byte[] head = new FieldWriter()
                .number(1, append(file, room, message))
                .head(2, length)
                .toByteArray();
        if (head.length != room) {
            file.truncate(0);
            append(file, head.length, message);
        }
        if (file.size() != head.length + length) {
            throw new IOException("the snapshot's data changed while it was written");
        }
        file.write(ByteBuffer.wrap(head), 0);
    }

    /** Writes zeros and then the message; returns the message's checksum. */
    private static long append(DiskFile file, int zeros, ByteSource message) throws IOException {
        OutputStream target =
                new BufferedOutputStream(Channels.newOutputStream(ForwardingDiskFile.appenderOf(file)), BUFFER_BYTES);
        target.write(new byte[zeros]);
        CRC32C crc = new CRC32C();
        message.writeTo(new CheckedOutputStream(target, crc));
        target.flush();
        return crc.getValue();
    }

    /** Checks a file and reads its metadata. */
    static StoredSnapshot read(Disk disk, Path path) throws IOException {
        long size;
        try (DiskFile file = disk.openReadOnly(path)) {
            size = file.size();
        }
        try {
            return snapshot(disk, path, checkedMessage(StoredBytes.of(disk, path, 0, size), size));
        } catch (MalformedMessageException e) {
            throw new DamagedFileException("is not a protobuf message: " + e.getMessage());
        }
    }

    /** Where a field's bytes are in the file. */
    private record Range(long offset, long size) {}

    private static Range checkedMessage(StoredBytes file, long size) throws IOException {
        long expected = 0;
        CRC32C crc = new CRC32C();
        Range message = new Range(0, 0);
        ByteArrayOutputStream unknown = new ByteArrayOutputStream();
        try (InputStream bytes = file.open()) {
            FieldStream fields = new FieldStream(bytes, size);
            while (fields.remaining() > 0) {
                int tag = fields.tag();
                switch (tag) {
                    case 1 << 3 -> expected = fields.varint();
                    case 2 << 3 | 2 -> {
                        FieldStream field = fields.nested();
                        message = new Range(size - fields.remaining(), field.remaining());
                        crc.reset();
                        new CheckedInputStream(field, crc).transferTo(OutputStream.nullOutputStream());
                    }
                    default -> fields.copy(tag, unknown, SMALL_FIELDS_BYTES_MAX);
                }
            }
        }
        if (message.size() == 0 || expected == 0) {
            throw new DamagedFileException("holds no snapshot");
        }
        if (expected != crc.getValue()) {
            throw new DamagedFileException("does not match its checksum");
        }
        return message;
    }

    private static StoredSnapshot snapshot(Disk disk, Path path, Range message) throws IOException {
        Range data = new Range(0, 0);
        ByteArrayOutputStream others = new ByteArrayOutputStream();
        try (InputStream bytes =
                StoredBytes.of(disk, path, message.offset(), message.size()).open()) {
            FieldStream fields = new FieldStream(bytes, message.size());
            while (fields.remaining() > 0) {
                int tag = fields.tag();
                if (tag == (1 << 3 | 2)) {
                    long length = fields.nested().remaining();
                    data = new Range(message.offset() + message.size() - fields.remaining(), length);
                    fields.skipNBytes(length);
                } else {
                    fields.copy(tag, others, SMALL_FIELDS_BYTES_MAX);
                }
            }
        }
        SnapshotMetadata metadata = SnapshotMetadata.EMPTY;
        FieldReader fields = new FieldReader(others.toByteArray());
        while (fields.hasMore()) {
            int tag = fields.tag();
            if (tag == (2 << 3 | 2)) {
                metadata = MetadataCodec.metadata(fields.nested());
            } else {
                fields.skip(tag);
            }
        }
        return new StoredSnapshot(metadata, StoredBytes.of(disk, path, data.offset(), data.size()));
    }
}
