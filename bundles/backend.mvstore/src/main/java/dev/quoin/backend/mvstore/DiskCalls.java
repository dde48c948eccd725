package dev.quoin.backend.mvstore;

import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;

/** The calls that change a store's file. Not by channels, which an interrupt would close. */
class DiskCalls {

    void write(RandomAccessFile file, long position, byte[] bytes, int offset, int length) throws IOException {
        file.seek(position);
        file.write(bytes, offset, length);
    }

    /** The bytes by which a file can still grow. */
    long usableBytes(File file) {
        return file.getUsableSpace();
    }

    void truncate(RandomAccessFile file, long length) throws IOException {
        file.setLength(length);
    }

    void sync(RandomAccessFile file) throws IOException {
        file.getFD().sync();
    }
}
