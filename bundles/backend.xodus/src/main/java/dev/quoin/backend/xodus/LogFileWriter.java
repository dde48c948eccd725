package dev.quoin.backend.xodus;

import dev.quoin.api.backend.DirectoryLock;
import dev.quoin.os.FailureText;
import dev.quoin.os.FileOperations;
import dev.quoin.os.SystemErrors;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.StandardOpenOption;
import java.util.function.LongSupplier;
import jetbrains.exodus.ExodusException;
import jetbrains.exodus.OutOfDiskSpaceException;
import jetbrains.exodus.io.AbstractDataWriter;
import jetbrains.exodus.io.Block;
import jetbrains.exodus.io.RemoveBlockType;
import org.jspecify.annotations.Nullable;

/**
 * Writes Xodus's files. Xodus's own writer syncs through a channel, which an interrupted thread closes, and then takes
 * the sync for done. This one uses calls that no interrupt reaches, and reports every failure; after a failed sync it is
 * unknown what is durable, so it refuses all that follows. After a failed write it refuses further writes.
 *
 * <p>Xodus hands over one page at a time, and a system call for each would take most of the time of a large batch. So the pages of a
 * commit are gathered, and written at the latest with its last one: Xodus learns of a failure before it publishes the commit.
 *
 * <p>It writes 64 KiB at a time. Xodus's own writer is never loaded, so the JVM needs no {@code --add-opens}.
 */
class LogFileWriter extends AbstractDataWriter {

    private static final String REMOVED_EXTENSION = ".del";
    private static final int GATHERED_BYTES_MAX = 16 * XodusSettings.CACHE_PAGE_BYTES;

    private final LogFileReader reader;
    private @Nullable DirectoryLock lock;
    private @Nullable RandomAccessFile file;

    /** For fdatasync(2) of {@link #file}, as etcd uses it. This kind of channel is not closed by an interrupt. */
    private @Nullable AsynchronousFileChannel dataSyncs;

    private @Nullable Block block;

    /** Pages of the commit in progress that are not in the file yet. */
    private final byte[] gathered = new byte[GATHERED_BYTES_MAX];

    private int gatheredBytes;

    /** The address in the log after the last byte that Xodus has handed over. */
    private long end;

    private volatile LongSupplier endOfRecords = () -> Long.MAX_VALUE;
    private @Nullable IOException failedSync;
    private volatile @Nullable IOException failedWrite;
    private boolean unsynced;
    private boolean lockRefused;

    LogFileWriter(LogFileReader reader) {
        this.reader = reader;
    }

    /**
     * Begins to gather pages. A page that reaches beyond the complete records is followed by another in the same commit. Nothing else
     * tells that, because a commit may end with a full page.
     *
     * @param endOfRecords the address after the last complete record of the commit in progress
     */
    void gatherBeyond(LongSupplier endOfRecords) {
        this.endOfRecords = endOfRecords;
    }

    @Override
    public Block write(byte[] bytes, int offset, int length) {
        RandomAccessFile open = file;
        Block written = block;
        if (open == null || written == null) {
            throw new ExodusException("no file is open to write to");
        }
        checkWrites();
        checkSyncs();
        System.arraycopy(bytes, offset, gathered, gatheredBytes, length);
        gatheredBytes += length;
        end += length;
        if (end <= endOfRecords.getAsLong() || gathered.length - gatheredBytes < XodusSettings.CACHE_PAGE_BYTES) {
            writeGathered(open, written);
        }
        return written;
    }

    private void writeGathered(RandomAccessFile open, Block written) {
        int length = gatheredBytes;
        gatheredBytes = 0;
        try {
            unsynced = true;
            writeTo(open, gathered, 0, length);
        } catch (IOException e) {
            // Xodus's cleaner swallows the exception, and leaves a log that does not match its files.
            failedWrite = e;
            throw failure("cannot write to " + written, e);
        }
    }

    /** The write itself; a test lets it fail. */
    void writeTo(RandomAccessFile open, byte[] bytes, int offset, int length) throws IOException {
        open.write(bytes, offset, length);
    }

    /** The sync itself; a test lets it fail. */
    void sync(RandomAccessFile open) throws IOException {
        AsynchronousFileChannel channel = dataSyncs;
        if (open == file && channel != null) {
            channel.force(false);
        } else {
            open.getFD().sync();
        }
    }

    private ExodusException failure(String what, IOException e) {
        if (SystemErrors.isDiskFull(e)) {
            return new OutOfDiskSpaceException(e);
        }
        return new ExodusException(what + ": " + e.getMessage(), e);
    }

    /** Whether a write has failed, on any thread. */
    boolean writeFailed() {
        return failedWrite != null;
    }

    /** Throws if a write has failed, on any thread. */
    void checkWrites() {
        IOException cause = failedWrite;
        if (cause != null) {
            throw failure("an earlier write failed", cause);
        }
    }

    private void checkSyncs() {
        if (failedSync != null) {
            throw new ExodusException("an earlier sync failed: " + failedSync.getMessage(), failedSync);
        }
    }

    @Override
    protected void syncImpl() {
        checkSyncs();
        RandomAccessFile open = file;
        if (open == null || !unsynced) {
            return;
        }
        try {
            sync(open);
            unsynced = false;
        } catch (IOException e) {
            failedSync = e;
            throw failure("cannot sync " + block, e);
        }
    }

    @Override
    protected void closeImpl() {
        RandomAccessFile open = file;
        AsynchronousFileChannel channel = dataSyncs;
        file = null;
        dataSyncs = null;
        block = null;
        // Only a commit that Xodus is reverting leaves any.
        gatheredBytes = 0;
        unsynced = false;
        try (channel) {
            if (open != null) {
                open.close();
            }
        } catch (IOException e) {
            throw failure("cannot close a file of " + reader.getDir(), e);
        }
    }

    @Override
    protected Block openOrCreateBlockImpl(long address, long length) {
        File opened = reader.file(address);
        makeWritable(opened);
        Block written = reader.block(address);
        try {
            RandomAccessFile open = new RandomAccessFile(opened, "rw");
            file = open;
            block = written;
            end = address + length;
            dataSyncs = AsynchronousFileChannel.open(opened.toPath(), StandardOpenOption.WRITE);
            if (open.length() != length) {
                open.setLength(length);
                sync(open);
            }
            open.seek(length);
        } catch (IOException e) {
            throw failure("cannot open " + opened, e);
        }
        reader.open(address);
        return written;
    }

    @Override
    public void syncDirectory() {
        try {
            sync(reader.getDir());
        } catch (IOException e) {
            throw failure("cannot sync " + reader.getDir(), e);
        }
    }

    @Override
    public void removeBlock(long address, RemoveBlockType how) {
        File removed = reader.file(address);
        reader.close(address);
        makeWritable(removed);
        try {
            if (how != RemoveBlockType.Delete) {
                String name = removed.getName().replaceFirst("\\.[^.]*$", "") + REMOVED_EXTENSION;
                FileOperations.rename(removed.toPath(), removed.toPath().resolveSibling(name));
            } else if (!FileOperations.delete(removed.toPath())) {
                throw refused("cannot remove " + removed);
            }
        } catch (IOException e) {
            throw new ExodusException("cannot remove " + removed, e);
        }
    }

    @Override
    public void truncateBlock(long address, long length) {
        File cut = reader.file(address);
        makeWritable(cut);
        try (RandomAccessFile open = new RandomAccessFile(cut, "rw")) {
            if (open.length() > length) {
                open.setLength(length);
                sync(open);
            }
        } catch (IOException e) {
            throw failure("cannot truncate " + cut, e);
        }
    }

    private static void makeWritable(File file) {
        if (file.exists() && !file.canWrite() && !file.setWritable(true)) {
            throw refused("cannot make " + file + " writable");
        }
    }

    /** {@link File} gives no reason. The cause shows that the operating system refused, and the store is not damaged. */
    private static ExodusException refused(String what) {
        return new ExodusException(what, new IOException(what));
    }

    @Override
    protected void clearImpl() {
        throw new ExodusException("a store is discarded as a directory, never cleared");
    }

    @Override
    public boolean lock(long timeoutMillis) {
        try {
            // Xodus's name for it, so that its own tools respect the lock too.
            DirectoryLock taken = DirectoryLock.tryLock(reader.getDir().toPath().resolve("xd.lck"));
            lockRefused = taken == null;
            lock = lockRefused ? lock : taken;
        } catch (IOException e) {
            throw new ExodusException("cannot lock " + reader.getDir() + ": " + FailureText.of(e), e);
        }
        return !lockRefused;
    }

    boolean lockRefused() {
        return lockRefused;
    }

    @Override
    public boolean release() {
        DirectoryLock held = lock;
        lock = null;
        if (held != null) {
            held.close();
        }
        return held != null;
    }

    @Override
    public String lockInfo() {
        return reader.getDir() + " is open in this or another process";
    }

    /** Makes the entries of a directory durable, also on an interrupted thread, which stays interrupted. */
    private static void sync(File directory) throws IOException {
        boolean interrupted = Thread.interrupted();
        try {
            while (!synced(directory)) {
                interrupted |= Thread.interrupted();
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private static boolean synced(File directory) throws IOException {
        try {
            FileOperations.syncDirectory(directory.toPath());
            return true;
        } catch (ClosedByInterruptException e) {
            return false;
        }
    }
}
