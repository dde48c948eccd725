package dev.quoin.backend.xodus;

/**
 * An immutable node of a Patricia trie in Xodus's format 1, without the bytes of its value. In the log it consists of these
 * fields, where a number is encoded as in {@link LogBuffer#nextNumber}:
 *
 * <pre>
 * u8 0x80 + 12 + flags; number: the trie's ID; number: the length of the remaining fields
 * with ROOT             number: the trie's size
 * with BACK_REFERENCE   number, for the cleaner
 * with PREFIX           number: length; the bytes that all keys below this node continue with
 * with VALUE            number: length; the value
 * with CHILDREN         number: 8 * children + bytes of an address - 1; for each child, u8 label and big-endian address
 * </pre>
 */
final class TrieNode {

    private static final int FIRST_TYPE = 12;
    private static final int PREFIX = 1;
    private static final int VALUE = 2;
    private static final int CHILDREN = 4;
    private static final int ROOT = 8;
    private static final int BACK_REFERENCE = 16;
    private static final int CHILDREN_MAX = 256;
    private static final byte[] NONE = {};

    final long address;
    final byte[] prefix;
    final int childCount;

    /** The length of the value, or -1 if no key ends at this node. */
    final int valueBytes;

    private final long valueAddress;
    private final byte[] children;
    private final int childBytes;

    /** Reads the node at an address below {@code committed}. */
    TrieNode(LogBuffer log, long address, long committed) {
        this.address = address;
        log.seek(address, committed);
        int type = log.nextByte() - 0x80;
        if (!isNode(type)) {
            throw LogBuffer.malformed(address);
        }
        int flags = type - FIRST_TYPE;
        log.nextNumber();
        log.limit(log.nextNumber());
        if ((flags & ROOT) != 0) {
            log.nextNumber();
        }
        if ((flags & BACK_REFERENCE) != 0) {
            log.nextNumber();
        }
        prefix = (flags & PREFIX) == 0 ? NONE : log.nextBytes(log.nextNumber());
        long length = (flags & VALUE) == 0 ? -1 : log.nextNumber();
        valueAddress = log.skip(Math.max(0, length));
        valueBytes = (int) length;
        long shape = (flags & CHILDREN) == 0 ? 0 : log.nextNumber();
        if (shape / 8 > CHILDREN_MAX) {
            throw LogBuffer.malformed(address);
        }
        childCount = (int) (shape / 8);
        childBytes = (int) (shape % 8) + 2;
        children = childCount == 0 ? NONE : log.nextBytes((long) childCount * childBytes);
        if (!log.atLimit()) {
            throw LogBuffer.malformed(address);
        }
    }

    /** Returns whether a record of this type is a node of a trie. */
    static boolean isNode(int type) {
        return type >= FIRST_TYPE && type < FIRST_TYPE + 2 * BACK_REFERENCE;
    }

    /** Reads the value, which must exist. */
    byte[] value(LogBuffer log) {
        return log.copy(valueAddress, valueBytes);
    }

    /** Returns the byte of the key that leads to a child. */
    byte label(int child) {
        return children[child * childBytes];
    }

    /** Returns the position of the child with a label, or {@code -(insertion point) - 1}. */
    int search(byte label) {
        int low = 0;
        int high = childCount - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order = Byte.compareUnsigned(label(middle), label);
            if (order == 0) {
                return middle;
            } else if (order < 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return -low - 1;
    }

    /** Returns a child's address. A child is written before its parent; that is checked, so damage cannot form a cycle. */
    long childAddress(int child) {
        long found = 0;
        for (int i = 1; i < childBytes; i++) {
            found = (found << 8) | (children[child * childBytes + i] & 0xff);
        }
        if (found < 0 || found >= address) {
            throw LogBuffer.malformed(address);
        }
        return found;
    }
}
