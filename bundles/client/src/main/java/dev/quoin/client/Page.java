package dev.quoin.client;

import com.google.protobuf.ByteString;
import dev.quoin.client.connection.Calls;
import dev.quoin.client.keys.KeyRange;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.mvccpb.KeyValue;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * A part of the keys with a prefix, from {@link Client#list}. All pages of a listing show the store at one revision.
 */
public final class Page {
    private final Client client;
    private final RangeRequest request;
    private final RangeResponse response;

    private Page(Client client, RangeRequest request, RangeResponse response) {
        this.client = client;
        this.request = request;
        this.response = response;
    }

    static CompletableFuture<Page> first(Client client, String prefix, int size) {
        if (size <= 0) {
            throw new IllegalArgumentException("the size of a page must be positive, but it is " + size);
        }
        return read(client, Keys.rangeOfPrefix(Keys.of(prefix)).setLimit(size).build());
    }

    private static CompletableFuture<Page> read(Client client, RangeRequest request) {
        return Calls.map(client.range(request), response -> new Page(client, request, response));
    }

    /** Returns this page's entries, in key order. */
    public List<KeyValue> entries() {
        return response.getKvsList();
    }

    /** Returns the revision of the listing. A watch that starts at the next revision misses no change. */
    public long revision() {
        return request.getRevision() == 0 ? response.getHeader().getRevision() : request.getRevision();
    }

    /** Returns whether more keys follow. */
    public boolean hasNext() {
        return response.getMore();
    }

    /**
     * Reads the next page. The future fails with {@code OUT_OF_RANGE} if the listing's revision has been compacted.
     *
     * @throws NoSuchElementException if this is the last page
     */
    public CompletableFuture<Page> next() {
        if (!hasNext()) {
            throw new NoSuchElementException("this is the last page");
        }
        ByteString last = response.getKvs(response.getKvsCount() - 1).getKey();
        return read(
                client,
                request.toBuilder()
                        .setKey(KeyRange.after(last))
                        .setRevision(revision())
                        .build());
    }

    /** Returns the entries of this page and all later ones. The stream blocks to read each page when it gets there. */
    public Stream<KeyValue> streamAll() {
        return Stream.iterate(
                        Optional.of(this),
                        Optional::isPresent,
                        page -> page.filter(Page::hasNext).map(last -> Calls.join(last.next())))
                .flatMap(page -> page.orElseThrow().entries().stream());
    }
}
