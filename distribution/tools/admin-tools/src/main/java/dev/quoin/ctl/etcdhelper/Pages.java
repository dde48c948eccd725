package dev.quoin.ctl.etcdhelper;

import com.google.protobuf.ByteString;
import dev.quoin.client.Client;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.mvccpb.KeyValue;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;

/** Reads a range in pages, all at the revision of the first. */
final class Pages {
    private static final int KEYS_PER_PAGE = 2000;
    private static final int VALUES_PER_PAGE = 50;

    private final Client client;
    private long revision;

    Pages(Client client) {
        this.client = client;
    }

    /** The keys from {@code from} to before {@code end}, ascending. */
    void keys(ByteString from, ByteString end, Consumer<ByteString> visitor) {
        RangeRequest.Builder request = RangeRequest.newBuilder()
                .setKey(from)
                .setRangeEnd(end)
                .setKeysOnly(true)
                .setLimit(KEYS_PER_PAGE);
        while (true) {
            RangeResponse page = read(request);
            page.getKvsList().forEach(pair -> visitor.accept(pair.getKey()));
            if (!page.getMore()) {
                return;
            }
            request.setKey(page.getKvs(page.getKvsCount() - 1).getKey().concat(ByteString.copyFrom(new byte[1])));
        }
    }

    /**
     * Keys and values, descending. A server would read the whole range for each descending page, so the pages' first keys
     * are found by an ascending pass, and the pages are then read from last to first.
     */
    void descending(ByteString from, ByteString end, Consumer<KeyValue> visitor) {
        Deque<ByteString> starts = new ArrayDeque<>();
        long[] count = {0};
        keys(from, end, key -> {
            if (count[0]++ % VALUES_PER_PAGE == 0) {
                starts.push(key);
            }
        });
        ByteString pageEnd = end;
        for (ByteString start : starts) {
            RangeResponse page = read(RangeRequest.newBuilder().setKey(start).setRangeEnd(pageEnd));
            for (int i = page.getKvsCount() - 1; i >= 0; i--) {
                visitor.accept(page.getKvs(i));
            }
            pageEnd = start;
        }
    }

    private RangeResponse read(RangeRequest.Builder request) {
        RangeResponse page = client.range(request.setRevision(revision).build()).join();
        if (revision == 0) {
            revision = page.getHeader().getRevision();
        }
        return page;
    }
}
