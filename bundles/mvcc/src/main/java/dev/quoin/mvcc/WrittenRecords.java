package dev.quoin.mvcc;

import dev.quoin.mvcc.checksum.Mix128;
import dev.quoin.mvcc.checksum.Sum128;

/**
 * A checksum of the whole records, including values and leases, that were written since the store was opened. Records are
 * only added, so none has to be read. The sums of two members differ by an amount that depends on when each store was
 * opened, and that stays constant while both write the same records. Only the apply thread uses it.
 */
final class WrittenRecords {

    private final Sum128 sum = new Sum128();
    private final Mix128 mix = new Mix128();

    /** The sum covers the records after this revision. */
    final long since;

    WrittenRecords(long since) {
        this.since = since;
    }

    void add(long main, int sub, boolean tombstone, byte[] record) {
        sum.add(mix.begin()
                .number(main)
                .number((long) sub << 1 | (tombstone ? 1 : 0))
                .bytes(record));
    }

    long high() {
        return sum.high();
    }

    long low() {
        return sum.low();
    }
}
