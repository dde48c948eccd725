package dev.quoin.server.read;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A response whose key-values may not have been read yet. Its owner must deliver or close it. */
public abstract sealed class LazyResponse implements AutoCloseable
        permits LazyResponse.Complete, Listing, LazyTxnResponse {
    /** Wraps a response that is complete. */
    public static LazyResponse of(MessageLite response) {
        return new Complete(response);
    }

    /** The response if nothing is left to read, else null. */
    public @Nullable MessageLite complete() {
        return null;
    }

    /** Adds the parts that have to be read, in order. */
    abstract void listings(List<Listing> into);

    /** The response, once all listings are measured and have kept their key-values. */
    abstract MessageLite build();

    /** Length of the encoding, once all listings are measured. */
    abstract long size();

    /** Adds the segments of the encoding, once all listings are measured. */
    abstract void segments(List<Segment> into);

    /** Releases the pinned revisions. */
    @Override
    public abstract void close();

    /** Bytes of an encoding, followed by the key-values of a listing if there is one. */
    record Segment(ByteString bytes, @Nullable Listing listing) {}

    static final class Complete extends LazyResponse {
        private final MessageLite response;

        private Complete(MessageLite response) {
            this.response = response;
        }

        @Override
        public MessageLite complete() {
            return response;
        }

        @Override
        void listings(List<Listing> into) {}

        @Override
        MessageLite build() {
            return response;
        }

        @Override
        long size() {
            return response.getSerializedSize();
        }

        @Override
        void segments(List<Segment> into) {
            into.add(new Segment(response.toByteString(), null));
        }

        @Override
        public void close() {}
    }
}
