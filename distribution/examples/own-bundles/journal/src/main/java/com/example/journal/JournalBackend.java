package com.example.journal;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.Durability;
import dev.quoin.api.backend.WriteBatch;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.zip.CRC32C;

final class JournalBackend implements Backend {

    private static final int HEADER_BYTES = 8;
    private static final Set<Path> OPEN = ConcurrentHashMap.newKeySet();

    private final Path directory;
    // Not a FileChannel: that one is closed when a thread that uses it is interrupted.
    private final RandomAccessFile file;
    private final Map<Bucket, NavigableMap<byte[], byte[]>> maps = new EnumMap<>(Bucket.class);
    // Maps that a snapshot may hold: copied before they are changed.
    private final Set<Bucket> shared = EnumSet.noneOf(Bucket.class);
    private volatile long fileBytes;
    private volatile long liveBytes;
    private volatile boolean closed;

    private JournalBackend(Path directory, RandomAccessFile file) {
        this.directory = directory;
        this.file = file;
        for (Bucket bucket : Bucket.values()) {
            maps.put(bucket, new TreeMap<>(Arrays::compareUnsigned));
        }
    }

    static JournalBackend open(Path directory) throws BackendException {
        if (!OPEN.add(directory)) {
            throw new BackendException(directory + " is open already");
        }
        try {
            Files.createDirectories(directory);
            Path journal = directory.resolve("journal");
            JournalBackend backend = new JournalBackend(directory, new RandomAccessFile(journal.toFile(), "rw"));
            backend.replay();
            return backend;
        } catch (IOException e) {
            OPEN.remove(directory);
            throw new BackendException("cannot open " + directory, e);
        }
    }

    // Reads whole records; what a crash left behind the last one is cut off.
    private void replay() throws IOException {
        byte[] all = new byte[Math.toIntExact(file.length())];
        file.readFully(all);
        ByteBuffer records = ByteBuffer.wrap(all);
        while (records.remaining() >= HEADER_BYTES) {
            int length = records.getInt(records.position());
            int sum = records.getInt(records.position() + 4);
            if (length < 0 || records.remaining() - HEADER_BYTES < length) {
                break;
            }
            ByteBuffer record = records.slice(records.position() + HEADER_BYTES, length);
            if (sum(record) != sum) {
                break;
            }
            change(record);
            records.position(records.position() + HEADER_BYTES + length);
        }
        fileBytes = records.position();
        file.setLength(fileBytes);
        file.seek(fileBytes);
    }

    @Override
    public void apply(WriteBatch batch, Durability durability) throws BackendException {
        checkOpen();
        JournalRecord record = new JournalRecord();
        // If this throws, nothing has happened yet.
        batch.replay(record);
        byte[] bytes = record.bytes();
        try {
            file.write(ByteBuffer.allocate(HEADER_BYTES + bytes.length)
                    .putInt(bytes.length)
                    .putInt(sum(ByteBuffer.wrap(bytes)))
                    .put(bytes)
                    .array());
            fileBytes += HEADER_BYTES + bytes.length;
            change(ByteBuffer.wrap(bytes));
            if (durability == Durability.SYNCED) {
                file.getFD().sync();
            }
        } catch (IOException e) {
            throw new BackendException("cannot write to " + directory, e);
        }
    }

    private synchronized void change(ByteBuffer record) {
        while (record.hasRemaining()) {
            Bucket bucket = Bucket.values()[record.get()];
            byte[] key = JournalRecord.read(record);
            byte[] value = JournalRecord.read(record);
            if (shared.remove(bucket)) {
                maps.put(bucket, new TreeMap<>(maps.get(bucket)));
            }
            byte[] before = value == null
                    ? maps.get(bucket).remove(key)
                    : maps.get(bucket).put(key, value);
            liveBytes += value == null ? 0 : key.length + value.length;
            liveBytes -= before == null ? 0 : key.length + before.length;
        }
    }

    private static int sum(ByteBuffer record) {
        CRC32C sum = new CRC32C();
        sum.update(record.duplicate());
        return (int) sum.getValue();
    }

    @Override
    public void sync() throws BackendException {
        checkOpen();
        try {
            file.getFD().sync();
        } catch (IOException e) {
            throw new BackendException("cannot sync " + directory, e);
        }
    }

    @Override
    public synchronized BackendSnapshot snapshot() throws BackendException {
        checkOpen();
        shared.addAll(maps.keySet());
        return new JournalSnapshot(new EnumMap<>(maps), this);
    }

    void checkOpen() throws BackendException {
        if (closed) {
            throw new BackendException(directory + " is closed");
        }
    }

    @Override
    public long sizeOnDisk() {
        return fileBytes;
    }

    @Override
    public long sizeInUse() {
        return liveBytes;
    }

    @Override
    public void reclaim() {
        // Only defragmenting gives space back.
    }

    @Override
    public void close() throws BackendException {
        if (closed) {
            return;
        }
        try {
            file.getFD().sync();
            file.close();
        } catch (IOException e) {
            throw new BackendException("cannot close " + directory, e);
        } finally {
            closed = true;
            OPEN.remove(directory);
        }
    }
}
