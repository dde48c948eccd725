package dev.quoin.server.bootstrap;

import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.env.Disk;
import dev.quoin.api.env.DiskFile;
import dev.quoin.api.env.FileStart;
import dev.quoin.api.mvcc.MvccOptions;
import dev.quoin.api.mvcc.MvccStore;
import dev.quoin.api.mvcc.MvccStores;
import dev.quoin.server.apply.ConsistentIndex;
import dev.quoin.server.config.DataDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens a member's key-value state with the key index that the member before it left in {@code member/snap/index}, so that a
 * member that restarts, since a bundle was updated, need not read every record first.
 *
 * <p>The index is valid only in the process that wrote it. A new process reads all records, which finds damage that happened
 * while the member was down. The file begins with a line that names the process and the store's consistent index; it is used
 * once, and deleted when the backend is rebuilt.
 */
public final class KeptIndex implements MvccStores {

    private static final Logger LOG = LoggerFactory.getLogger(KeptIndex.class);
    private static final int LINE_BYTES = 128;

    private final MvccStores stores;
    private final Disk disk;
    private final Path file;
    private final String process;

    public KeptIndex(MvccStores stores, DataDirectory directory, Disk disk) {
        this(stores, directory, disk, thisProcess());
    }

    KeptIndex(MvccStores stores, DataDirectory directory, Disk disk, String process) {
        this.stores = stores;
        this.disk = disk;
        this.file = directory.keptIndex();
        this.process = process;
    }

    /** Includes the start time, because process ids are reused, in a container at each start. */
    private static String thisProcess() {
        ProcessHandle self = ProcessHandle.current();
        return self.pid() + "@"
                + self.info().startInstant().map(Object::toString).orElse("?" + System.nanoTime());
    }

    /** Saves the key index for the next member, which reads all records if this fails. The apply thread, as its last task. */
    public void keep(StateStore store, MvccStore keyValues) {
        try {
            disk.delete(file);
            try (BackendSnapshot pinned = store.pin();
                    DiskFile target = disk.create(file);
                    WritableByteChannel end = target.appender()) {
                end.write(line(ConsistentIndex.read(pinned)));
                keyValues.indexImage(pinned).writeTo(end);
            }
        } catch (IOException | RuntimeException e) {
            LOG.atWarn().setCause(e).log("the key index could not be kept for the next start of the member");
        }
    }

    private ByteBuffer line(long consistentIndex) {
        byte[] text = (process + " " + Long.toUnsignedString(consistentIndex)).getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(LINE_BYTES).put(text).clear();
    }

    @Override
    public MvccStore open(StateStore store, MvccOptions options) throws IOException {
        if (!disk.exists(file)) {
            return stores.open(store, options);
        }
        try (DiskFile source = disk.openReadOnly(file)) {
            FileStart rest = new FileStart(source);
            ByteBuffer found = ByteBuffer.allocate(LINE_BYTES);
            while (found.hasRemaining() && rest.read(found) >= 0) {
                // A read may return less than was asked for.
            }
            if (found.flip().equals(line(ConsistentIndex.read(store)))) {
                return stores.open(store, options, rest);
            }
        } catch (IOException e) {
            // Only the records show whether the store is damaged.
            LOG.atWarn().setCause(e).log("the kept key index cannot be used; reading all records");
        } finally {
            disk.delete(file);
        }
        return stores.open(store, options);
    }

    @Override
    public MvccStore open(StateStore store, MvccOptions options, ReadableByteChannel index) throws IOException {
        return stores.open(store, options, index);
    }

    @Override
    public MvccStore open(StateStore store, MvccOptions options, BackendSnapshot records) throws IOException {
        return stores.open(store, options, records);
    }
}
