package dev.quoin.backend.mvstore;

import java.nio.ByteBuffer;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.WriteBuffer;
import org.h2.mvstore.type.BasicDataType;
import org.h2.mvstore.type.ByteArrayDataType;

/** H2's type for byte arrays, with the same bytes on disk. H2 allocates whatever a damaged page states, which ends the JVM. */
final class CheckedBytes extends BasicDataType<byte[]> {

    static final CheckedBytes INSTANCE = new CheckedBytes();

    /** Far more keys than H2 puts into one page. */
    private static final int PAGE_KEYS_MAX = 1 << 20;

    private CheckedBytes() {}

    @Override
    public int compare(byte[] one, byte[] other) {
        return ByteArrayDataType.INSTANCE.compare(one, other);
    }

    @Override
    public int getMemory(byte[] bytes) {
        return ByteArrayDataType.INSTANCE.getMemory(bytes);
    }

    @Override
    public void write(WriteBuffer buffer, byte[] bytes) {
        ByteArrayDataType.INSTANCE.write(buffer, bytes);
    }

    @Override
    public byte[] read(ByteBuffer buffer) {
        int length = DataUtils.readVarInt(buffer);
        byte[] bytes = new byte[checked(length, buffer.remaining())];
        buffer.get(bytes);
        return bytes;
    }

    @Override
    public byte[][] createStorage(int size) {
        return new byte[checked(size, PAGE_KEYS_MAX)][];
    }

    private static int checked(int length, int max) {
        if (length < 0 || length > max) {
            throw DataUtils.newMVStoreException(DataUtils.ERROR_FILE_CORRUPT, "a page states a length of {0}", length);
        }
        return length;
    }
}
