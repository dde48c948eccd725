package dev.quoin.api.mvcc;

import dev.quoin.rpc.mvccpb.KeyValue;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A range that has been read already. A position is an index into its list. */
record LoadedRange(RangeResult result) implements KeyRange {
    @Override
    public long revision() {
        return result.revision();
    }

    @Override
    public long count() {
        return result.count();
    }

    @Override
    public Cursor cursor(RangeContent content) {
        List<KeyValue> keyValues = result.keyValues();
        return new Cursor() {
            private int position = -1;

            @Override
            public @Nullable KeyValue next() {
                return position + 1 < keyValues.size() ? keyValues.get(++position) : null;
            }

            @Override
            public int position() {
                return position;
            }
        };
    }

    @Override
    public KeyValue read(long modRevision, int position) {
        return result.keyValues().get(position);
    }

    @Override
    public void close() {}
}
