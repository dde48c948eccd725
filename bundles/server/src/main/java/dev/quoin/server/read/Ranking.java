package dev.quoin.server.read;

import com.google.protobuf.ByteString;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.jvm.Threshold;
import dev.quoin.api.memory.Charge;
import dev.quoin.api.memory.MemoryBudget;
import dev.quoin.api.mvcc.CompactedException;
import dev.quoin.api.mvcc.KeyRange;
import dev.quoin.api.mvcc.RangeContent;
import dev.quoin.api.server.MemberException;
import dev.quoin.rpc.etcdserverpb.RangeRequest.SortOrder;
import dev.quoin.rpc.etcdserverpb.RangeRequest.SortTarget;
import dev.quoin.rpc.mvccpb.KeyValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sorts a range without holding its key-values: for each it keeps the sort key and where to read it again. With a limit it
 * keeps about twice that many. Key-values with equal sort keys stay in key order, as in etcd's short lists.
 */
final class Ranking implements AutoCloseable {

    /** The heap of a {@link Rank}, with its slots in the list and in the sort's work space. */
    private static final int RANK_BYTES = 56;

    /** Only this prefix of a value is kept; values with equal prefixes are read again to be compared. */
    private static final Threshold PREFIX_BYTES = Threshold.bytes("sort-prefix", 128);

    private static final int ARRAY_HEAD_BYTES = 24;

    /** Ranks that are gathered beyond twice the limit before the surplus is dropped. */
    private static final Threshold SURPLUS_MIN = Threshold.count("sort-surplus", 256);

    private static final byte[] NO_PREFIX = {};

    private final KeyRange range;
    private final Query query;
    private final boolean byValue;
    private final KeyRange.Cursor cursor;
    private final Charge memory = MemoryBudget.PROCESS.account().open(Charge.Kind.REQUEST);
    private final List<Rank> ranks = new ArrayList<>();
    private long seen;
    private long passed;
    private boolean sorted;

    @SuppressWarnings("ArrayRecordComponent") // never compared as a record
    private record Rank(long number, byte[] prefix, long modRevision, int position) {}

    Ranking(KeyRange range, Query query) {
        this.range = range;
        this.query = query;
        this.byValue = query.request().getSortTarget() == SortTarget.VALUE;
        this.cursor = range.cursor(byValue ? RangeContent.KEYS_AND_VALUES : RangeContent.KEYS);
    }

    /** Reads until the slice ends; true once the whole range is sorted. */
    boolean advance(ReadBudget budget) throws MemberException, CompactedException, BackendException {
        while (!sorted && !budget.sliceEnded()) {
            KeyValue keyValue = seen < query.candidates() ? cursor.next() : null;
            if (keyValue == null) {
                sort();
                sorted = true;
                break;
            }
            seen++;
            budget.read(keyValue.getSerializedSize());
            if (query.passes(keyValue)) {
                passed++;
                ranks.add(rank(keyValue));
                reserve((long) ranks.size() * (RANK_BYTES + (byValue ? ARRAY_HEAD_BYTES + PREFIX_BYTES.get() : 0)));
                if ((ranks.size() - SURPLUS_MIN.get()) / 2 > query.limit()) {
                    sort();
                }
            }
        }
        return sorted;
    }

    /** Number of keys in the range. */
    long count() throws CompactedException {
        return seen < query.candidates() ? seen : range.count();
    }

    /** Whether the limit excluded key-values. */
    boolean more() {
        return passed > query.limit();
    }

    /** The key-value at a position in the sorted order, or null after the last. */
    @Nullable
    KeyValue get(int place) throws CompactedException, BackendException {
        return place < ranks.size() ? read(ranks.get(place)) : null;
    }

    private KeyValue read(Rank rank) throws CompactedException, BackendException {
        return range.read(rank.modRevision, rank.position);
    }

    private Rank rank(KeyValue keyValue) {
        long number =
                switch (query.request().getSortTarget()) {
                    case VERSION -> keyValue.getVersion();
                    case CREATE -> keyValue.getCreateRevision();
                    case MOD -> keyValue.getModRevision();
                    case VALUE -> 0;
                    default -> seen;
                };
        ByteString value = keyValue.getValue();
        byte[] prefix = byValue
                ? value.substring(0, Math.min(value.size(), PREFIX_BYTES.get())).toByteArray()
                : NO_PREFIX;
        return new Rank(number, prefix, keyValue.getModRevision(), cursor.position());
    }

    private void sort() throws CompactedException, BackendException {
        Comparator<Rank> ascending = byValue ? this::compareValues : Comparator.comparingLong(Rank::number);
        try {
            ranks.sort(query.request().getSortOrder() == SortOrder.DESCEND ? ascending.reversed() : ascending);
        } catch (UnreadableValue e) {
            if (e.getCause() instanceof BackendException failure) {
                throw failure;
            }
            throw new CompactedException();
        }
        if (ranks.size() > query.limit()) {
            ranks.subList((int) query.limit(), ranks.size()).clear();
        }
    }

    private int compareValues(Rank a, Rank b) {
        int order = Arrays.compareUnsigned(a.prefix, b.prefix);
        if (order != 0 || a.prefix.length < PREFIX_BYTES.get()) {
            return order;
        }
        try {
            return Arrays.compareUnsigned(
                    read(a).getValue().toByteArray(), read(b).getValue().toByteArray());
        } catch (CompactedException | BackendException e) {
            throw new UnreadableValue(e);
        }
    }

    private void reserve(long bytes) throws MemberException {
        if (bytes > memory.bytes() && !memory.tryExtend(bytes + bytes / 8 - memory.bytes())) {
            throw MemberException.exhausted("not enough memory to sort " + passed
                    + " or more keys; give a limit or a smaller range, or leave the order out");
        }
    }

    @Override
    public void close() {
        memory.close();
    }

    /** Carries a failed read through the comparator. */
    private static final class UnreadableValue extends RuntimeException {
        private static final long serialVersionUID = 1L;

        UnreadableValue(Exception cause) {
            super(cause);
        }
    }
}
