package dev.quoin.v2.v2v3;

import com.google.protobuf.ByteString;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Pieces;
import dev.quoin.api.server.Reply;
import dev.quoin.v2.http.ResponseMemory;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A reply of the member's as a future, whose key-values are charged to a v2 request while they are read. */
final class ChargedReply<T> implements Reply<T> {
    /** A value is there as bytes, and as the text of a node. */
    private static final int COPIES = 2;

    private final CompletableFuture<T> future = new CompletableFuture<>();
    private final ResponseMemory memory;
    private final boolean repeatable;
    private final long bytesMax;
    private long reserved;

    /** The response is above the limit that its caller set. */
    static final class TooLarge extends Exception {
        private static final long serialVersionUID = 1L;

        final int bytes;

        TooLarge(int bytes) {
            super("a response of " + bytes + " bytes has to be read in parts", null, false, false);
            this.bytes = bytes;
        }
    }

    private ChargedReply(ResponseMemory memory, boolean repeatable, long bytesMax) {
        this.bytesMax = bytesMax;
        this.memory = memory;
        this.repeatable = repeatable;
    }

    /** @param repeatable whether the request only reads, and begins again when it has waited for memory */
    static <T> CompletableFuture<T> of(ResponseMemory memory, boolean repeatable, Consumer<Reply<T>> call) {
        return new ChargedReply<T>(memory, repeatable, Long.MAX_VALUE).send(call);
    }

    /** For a repeatable read that fails with {@link TooLarge} above a size. */
    static <T> CompletableFuture<T> upTo(ResponseMemory memory, long bytesMax, Consumer<Reply<T>> call) {
        return new ChargedReply<T>(memory, true, bytesMax).send(call);
    }

    private CompletableFuture<T> send(Consumer<Reply<T>> call) {
        call.accept(this);
        return future;
    }

    @Override
    public boolean reserve(long bytes) {
        if (bytes > bytesMax) {
            return false;
        }
        long more = COPIES * (bytes - reserved);
        boolean fits = repeatable ? memory.take(more) : memory.extend(more);
        reserved = fits || repeatable ? bytes : reserved;
        return fits;
    }

    @Override
    public void doneInPieces(int bytes, Pieces<ByteString> pieces) {
        // The member asks for a quarter more than it has read.
        long needed = Math.max(bytes, pieces.decodedBytes()) / 4 * 5 + 4;
        if (needed > bytesMax) {
            pieces.close();
            future.completeExceptionally(new TooLarge(bytes));
            return;
        }
        if (repeatable) {
            reserve(needed);
        }
        Reply.super.doneInPieces(bytes, pieces);
    }

    @Override
    public void done(T response) {
        future.complete(response);
    }

    @Override
    public void failed(MemberException failure) {
        future.completeExceptionally(failure);
    }
}
