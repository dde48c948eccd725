package dev.quoin.server.snapshot;

import dev.quoin.api.backend.CopiedFiles;
import dev.quoin.api.env.Disk;
import dev.quoin.api.env.DiskFile;
import dev.quoin.api.peer.SnapshotSink;
import dev.quoin.api.snapshot.DamagedImageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Unpacks an incoming {@link StoreStream} into a directory. Each file is synced as soon as it is complete, so that the
 * end of the transfer does not wait for all of them.
 */
final class StoreSink implements SnapshotSink {

    private static final Logger LOG = LoggerFactory.getLogger(StoreSink.class);

    /** The subdirectory for the store's files. The key index is beside it. */
    static final String FILES = "files";

    static final String INDEX = StoreStream.INDEX;

    private static final String FORMAT = "format";

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9.]*");
    private static final int FILES_MAX = 1 << 20;

    private final Disk disk;
    private final Path directory;

    /** Collects the current field of fixed size: the magic, a length, a name or a checksum. */
    private ByteBuffer awaited = ByteBuffer.allocate(StoreStream.MAGIC.length);

    private Part part = Part.MAGIC;
    private int files;
    private @Nullable DiskFile file;
    private String name = "";
    private long at;

    /** The bytes of the current piece of content that have not arrived yet. */
    private int left;

    private final CRC32C sum = new CRC32C();

    private enum Part {
        MAGIC,
        FORMAT_LENGTH,
        FORMAT,
        NAME_LENGTH,
        NAME_AND_KIND,
        LENGTH,
        CONTENT,
        SUM,
        END
    }

    /** @param directory is created for the files */
    StoreSink(Disk disk, Path directory) {
        this.disk = disk;
        this.directory = directory;
    }

    /** The store's files in a directory that this class has filled. */
    static CopiedFiles files(Disk disk, Path directory) throws IOException {
        try (DiskFile file = disk.openReadOnly(directory.resolve(FORMAT))) {
            ByteBuffer format = ByteBuffer.allocate((int) Math.min(file.size(), StoreStream.NAME_BYTES_MAX));
            while (format.hasRemaining() && file.read(format, format.position()) > 0) {
                // A read may return fewer bytes than requested.
            }
            String text = StandardCharsets.US_ASCII.decode(format.flip()).toString();
            return new CopiedFiles(directory.resolve(FILES), text);
        }
    }

    @Override
    public void write(ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            if (part == Part.CONTENT) {
                content(bytes);
            } else if (part == Part.END) {
                throw new DamagedImageException("bytes follow the end of the store stream");
            } else {
                fill(bytes);
            }
        }
    }

    @Override
    public Path finish() throws IOException {
        if (part != Part.END) {
            throw new DamagedImageException("the store stream is truncated after " + files + " files");
        }
        disk.syncDirectory(directory.resolve(FILES));
        disk.syncDirectory(directory);
        return directory;
    }

    @Override
    public void discard() {
        try {
            close();
            disk.delete(directory);
        } catch (IOException e) {
            LOG.warn("cannot delete {}", directory, e);
        }
    }

    private void fill(ByteBuffer bytes) throws IOException {
        int count = Math.min(bytes.remaining(), awaited.remaining());
        awaited.put(bytes.slice(bytes.position(), count));
        bytes.position(bytes.position() + count);
        if (!awaited.hasRemaining()) {
            complete(awaited.flip());
        }
    }

    private void complete(ByteBuffer whole) throws IOException {
        switch (part) {
            case MAGIC -> {
                if (!whole.equals(ByteBuffer.wrap(StoreStream.MAGIC))) {
                    throw new DamagedImageException("not a store stream");
                }
                // A crash may have left a directory of this name.
                disk.delete(directory);
                disk.createDirectories(directory.resolve(FILES));
                await(Part.FORMAT_LENGTH, Short.BYTES);
            }
            case FORMAT_LENGTH -> await(Part.FORMAT, nameLength(whole));
            case FORMAT -> {
                sum.update(whole.duplicate());
                write(directory.resolve(FORMAT), whole);
                await(Part.NAME_LENGTH, Short.BYTES);
            }
            case NAME_LENGTH -> {
                int length = nameLength(whole);
                if (files == FILES_MAX) {
                    throw new DamagedImageException("too many files");
                }
                if (length == 0) {
                    part = Part.END;
                } else {
                    await(Part.NAME_AND_KIND, length + 1);
                }
            }
            case NAME_AND_KIND -> begin(whole);
            case LENGTH -> {
                left = whole.getInt();
                if (left < 0) {
                    throw new DamagedImageException("invalid length in the store stream");
                }
                if (left == 0) {
                    end();
                } else {
                    part = Part.CONTENT;
                }
            }
            case SUM -> {
                if (whole.getInt() != (int) sum.getValue()) {
                    throw new DamagedImageException(name + " was damaged in transit");
                }
                await(Part.NAME_LENGTH, Short.BYTES);
            }
            default -> throw new IllegalStateException(part.name());
        }
    }

    private static int nameLength(ByteBuffer whole) throws DamagedImageException {
        int length = Short.toUnsignedInt(whole.getShort());
        if (length > StoreStream.NAME_BYTES_MAX) {
            throw new DamagedImageException("a name of " + length + " bytes");
        }
        return length;
    }

    private void write(Path target, ByteBuffer content) throws IOException {
        try (DiskFile created = disk.create(target)) {
            created.write(content, 0);
            created.sync();
        }
    }

    private void await(Part next, int bytes) {
        part = next;
        awaited = ByteBuffer.allocate(bytes);
    }

    private void begin(ByteBuffer head) throws IOException {
        int length = head.limit() - 1;
        name = StandardCharsets.US_ASCII.decode(head.slice(0, length)).toString();
        byte kind = head.get(length);
        boolean known = kind == StoreStream.OF_STORE || (kind == StoreStream.OF_INDEX && name.equals(INDEX));
        if (!NAME.matcher(name).matches() || !known) {
            throw new DamagedImageException("invalid file name or type in the store stream");
        }
        Path folder = kind == StoreStream.OF_STORE ? directory.resolve(FILES) : directory;
        file = disk.create(folder.resolve(name));
        files++;
        at = 0;
        sum.update(head);
        await(Part.LENGTH, Integer.BYTES);
    }

    private void content(ByteBuffer bytes) throws IOException {
        DiskFile open = file;
        if (open == null) {
            throw new IllegalStateException("no file");
        }
        int count = Math.min(bytes.remaining(), left);
        ByteBuffer here = bytes.slice(bytes.position(), count);
        sum.update(here.duplicate());
        open.write(here, at);
        bytes.position(bytes.position() + count);
        at += count;
        left -= count;
        if (left == 0) {
            await(Part.LENGTH, Integer.BYTES);
        }
    }

    private void end() throws IOException {
        if (file != null) {
            file.sync();
        }
        close();
        await(Part.SUM, Integer.BYTES);
    }

    private void close() throws IOException {
        DiskFile open = file;
        file = null;
        if (open != null) {
            open.close();
        }
    }
}
