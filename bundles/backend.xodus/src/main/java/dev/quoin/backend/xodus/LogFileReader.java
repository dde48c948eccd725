package dev.quoin.backend.xodus;

import dev.quoin.os.OpenFileLimits;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import jetbrains.exodus.ExodusException;
import jetbrains.exodus.io.Block;
import jetbrains.exodus.io.DataReader;
import jetbrains.exodus.io.FileDataReader;
import jetbrains.exodus.log.LogUtil;

/**
 * Reads Xodus's files, each through one descriptor. A file stays open until it is removed, or until the limit on open files needs its
 * descriptor for another. etcd serves on when the mode or owner of its open database changes; Xodus's own reader opens a file again
 * for each concurrent read. No interrupt reaches these calls. Any thread.
 *
 * <p>The file that was opened first is closed first. A store with more files than its share of descriptors opens them
 * again as it reads them, which is slower.
 */
class LogFileReader implements DataReader {

    private final FileDataReader listing;
    private final int openFilesMax;

    /** The files of the store, whether they are open or not. */
    private final Set<Long> known = ConcurrentHashMap.newKeySet();

    private final Map<Long, OpenFile> open = new ConcurrentHashMap<>();

    /** The open files in the order in which they were opened. Guarded by this, as are the changes of {@link #open}. */
    private final Set<Long> openingOrder = new LinkedHashSet<>();

    private volatile Runnable beforePage = () -> {};

    LogFileReader(File directory) {
        this(directory, OpenFileLimits.ofProcess().storeFiles());
    }

    LogFileReader(File directory, int openFilesMax) {
        this.listing = new FileDataReader(directory);
        this.openFilesMax = openFilesMax;
    }

    /** Sets a check that precedes each of Xodus's own reads, and may fail it. */
    void beforeEachPage(Runnable check) {
        beforePage = check;
    }

    File getDir() {
        return listing.getDir();
    }

    File file(long address) {
        return new File(getDir(), LogUtil.getLogFilename(address));
    }

    Block block(long address) {
        return new OpenBlock(address);
    }

    /** Opens the file at an address of the log, unless it is open. */
    OpenFile open(long address) {
        OpenFile file = open.get(address);
        return file == null ? openWithinLimit(address) : file;
    }

    private synchronized OpenFile openWithinLimit(long address) {
        OpenFile file = open.get(address);
        if (file != null) {
            return file;
        }
        if (open.size() >= openFilesMax) {
            closeDescriptor(openingOrder.iterator().next());
        }
        try {
            file = new OpenFile(file(address));
        } catch (IOException e) {
            throw Files.notExists(file(address).toPath()) ? lost(address) : failure(address, e);
        }
        known.add(address);
        open.put(address, file);
        openingOrder.add(address);
        return file;
    }

    /** A late reader must not open a file that is being removed, or one of a closed store. */
    private synchronized OpenFile reopen(long address) {
        if (!known.contains(address)) {
            throw lost(address);
        }
        return open(address);
    }

    /** Reads at least one byte that a commit has written. */
    int readCommitted(long address, long position, byte[] output, int offset, int count) {
        int bytes = readSome(address, position, output, offset, count);
        if (bytes <= 0) {
            throw lost(address);
        }
        return bytes;
    }

    /** Reads from a file that has been opened before. It may return fewer bytes than there are, and returns -1 at the end. */
    int readSome(long address, long position, byte[] output, int offset, int count) {
        try {
            OpenFile file = open.get(address);
            int bytes = file == null ? OpenFile.CLOSED : file.readAt(position, output, offset, count);
            while (bytes == OpenFile.CLOSED) {
                bytes = reopen(address).readAt(position, output, offset, count);
            }
            return bytes;
        } catch (IOException e) {
            throw failure(address, e);
        }
    }

    /** Closes a file, so that its deletion frees its space and a new file of its name is not read from it. */
    synchronized void close(long address) {
        known.remove(address);
        closeDescriptor(address);
    }

    private void closeDescriptor(long address) {
        openingOrder.remove(address);
        RandomAccessFile file = open.remove(address);
        if (file == null) {
            return;
        }
        synchronized (file) {
            try {
                file.close();
            } catch (IOException e) {
                throw failure(address, e);
            }
        }
    }

    @Override
    public String getLocation() {
        return listing.getLocation();
    }

    @Override
    public Iterable<Block> getBlocks() {
        return blocks(listing.getBlocks());
    }

    @Override
    public Iterable<Block> getBlocks(long fromAddress) {
        return blocks(listing.getBlocks(fromAddress));
    }

    @Override
    public void close() {
        known.forEach(this::close);
    }

    private List<Block> blocks(Iterable<Block> listed) {
        List<Block> blocks = new ArrayList<>();
        listed.forEach(block -> blocks.add(block(block.getAddress())));
        return blocks;
    }

    /** It has no cause from the operating system, so it counts as damage. */
    private ExodusException lost(long address) {
        return new ExodusException(file(address) + " is missing or truncated");
    }

    private ExodusException failure(long address, IOException e) {
        return new ExodusException("cannot read " + file(address), e);
    }

    /** A file that remembers its position, so that a read which continues the previous one needs no seek. */
    static final class OpenFile extends RandomAccessFile {
        private static final long UNKNOWN = -1;

        /** The result of a read after another thread has closed the file. */
        private static final int CLOSED = -2;

        private long next = UNKNOWN;

        private OpenFile(File file) throws IOException {
            super(file, "r");
        }

        private synchronized int readAt(long position, byte[] output, int offset, int count) throws IOException {
            if (!getFD().valid()) {
                return CLOSED;
            }
            boolean there = position == next;
            next = UNKNOWN;
            if (!there) {
                seek(position);
            }
            int bytes = read(output, offset, count);
            next = position + Math.max(bytes, 0);
            return bytes;
        }
    }

    private final class OpenBlock implements Block {
        private final long address;
        private final File file;

        OpenBlock(long address) {
            this.address = address;
            this.file = file(address);
        }

        @Override
        public long getAddress() {
            return address;
        }

        @Override
        public long length() {
            return file.length();
        }

        @Override
        public int read(byte[] output, long position, int offset, int count) {
            beforePage.run();
            open(address);
            // Xodus takes a short read for the end of the file.
            int done = 0;
            while (done < count) {
                int bytes = readSome(address, position + done, output, offset + done, count - done);
                if (bytes <= 0) {
                    return done == 0 ? bytes : done;
                }
                done += bytes;
            }
            return done;
        }

        @Override
        public Block refresh() {
            return this;
        }

        @Override
        public String toString() {
            return file.toString();
        }
    }
}
