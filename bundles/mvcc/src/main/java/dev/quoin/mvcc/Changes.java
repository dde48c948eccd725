package dev.quoin.mvcc;

import dev.quoin.api.backend.CorruptRecordException;
import dev.quoin.rpc.mvccpb.KeyValue;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.RandomAccess;

/**
 * The changes of one transaction, in order. Of a deletion only its record is kept, which the write buffer holds anyway: one
 * transaction may delete millions of keys.
 */
final class Changes extends AbstractList<KeyValue> implements RandomAccess {
    private final long main;

    /** A {@link KeyValue} for a put, the record's bytes for a deletion. */
    private final List<Object> changes = new ArrayList<>(2);

    Changes(long main) {
        this.main = main;
    }

    void put(KeyValue keyValue) {
        changes.add(keyValue);
    }

    void deleted(byte[] record) {
        changes.add(record);
    }

    @Override
    public KeyValue get(int index) {
        Object change = changes.get(index);
        if (change instanceof KeyValue put) {
            return put;
        }
        try {
            return RevisionValues.parse((byte[]) change).toBuilder()
                    .setModRevision(main)
                    .build();
        } catch (CorruptRecordException e) {
            throw new IllegalStateException("cannot parse a record that was just encoded", e);
        }
    }

    @Override
    public int size() {
        return changes.size();
    }
}
