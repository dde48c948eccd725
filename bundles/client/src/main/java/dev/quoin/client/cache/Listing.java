package dev.quoin.client.cache;

import com.google.protobuf.ByteString;
import dev.quoin.client.keys.KeyRange;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.mvccpb.KeyValue;
import java.util.LinkedHashMap;
import java.util.Map;

/** Reads a range by pages, all at one revision. The size of a page follows the size of the values. */
final class Listing {
    /** A larger page is refused by the transport, and read again with fewer keys. */
    static final int PAGE_BYTES_MAX = 32 << 20;

    private static final int PAGE_BYTES = 2 << 20;
    private static final int FIRST_PAGE_KEYS = 500;
    private static final int PAGE_KEYS_MAX = 10_000;

    final Map<ByteString, KeyValue> entries = new LinkedHashMap<>();
    long bytes;
    long revision;

    private final Entries known;
    private ByteString nextKey;
    private long pageKeys = FIRST_PAGE_KEYS;
    private long pageKeysMax = PAGE_KEYS_MAX;

    /** Prepares a listing at a revision, or at the current one if that is 0. */
    Listing(Entries known, long revision) {
        this.known = known;
        this.revision = revision;
        nextKey = known.range.start();
    }

    RangeRequest nextRequest() {
        return known.range
                .read()
                .setKey(nextKey)
                .setRevision(revision)
                .setLimit(pageKeys)
                .build();
    }

    /** Returns false if a page cannot be smaller. */
    boolean shrinkPages() {
        boolean possible = pageKeys > 1;
        pageKeys = Math.max(1, pageKeys / 8);
        pageKeysMax = 2 * pageKeys;
        return possible;
    }

    /** Returns whether this was the last page. It throws if the range exceeds its limit. */
    boolean add(RangeResponse page) {
        known.limit.check(known.range, page.getCount(), 0);
        revision = revision == 0 ? page.getHeader().getRevision() : revision;
        for (KeyValue entry : page.getKvsList()) {
            // An unchanged entry is shared with the last listing, so that it is not in memory twice.
            KeyValue old = known.get(entry.getKey());
            KeyValue kept = old != null && old.equals(entry) ? old : entry;
            entries.put(kept.getKey(), kept);
            bytes += entry.getSerializedSize();
        }
        known.limit.check(known.range, entries.size(), bytes);
        if (!page.getMore() || page.getKvsCount() == 0) {
            return true;
        }
        nextKey = KeyRange.after(page.getKvs(page.getKvsCount() - 1).getKey());
        pageKeys =
                Math.max(1, Math.min(pageKeysMax, (long) PAGE_BYTES * page.getKvsCount() / page.getSerializedSize()));
        pageKeysMax = Math.min(PAGE_KEYS_MAX, 2 * pageKeysMax);
        return false;
    }
}
