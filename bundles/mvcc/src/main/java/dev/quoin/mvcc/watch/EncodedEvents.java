package dev.quoin.mvcc.watch;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import dev.quoin.api.jvm.Threshold;
import dev.quoin.api.mvcc.WatchEvents;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import dev.quoin.rpc.mvccpb.Event;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A large batch, kept as its encoding only. An event is parsed each time it is asked for. */
final class EncodedEvents implements WatchEvents {
    private final long revision;
    private final byte[] encoded;

    /** Where the field of each event begins. */
    private final int[] offsets;

    private EncodedEvents(long revision, byte[] encoded, int[] offsets) {
        this.revision = revision;
        this.encoded = encoded;
        this.offsets = offsets;
    }

    @Override
    public long revision() {
        return revision;
    }

    @Override
    public byte[] encoded() {
        return encoded;
    }

    @Override
    public List<Event> events() {
        return new AbstractList<>() {
            @Override
            public Event get(int index) {
                CodedInputStream in =
                        CodedInputStream.newInstance(encoded, offsets[index], encoded.length - offsets[index]);
                try {
                    in.readTag();
                    return Event.parseFrom(in.readBytes());
                } catch (IOException e) {
                    throw new UncheckedIOException("cannot parse an event that was just encoded", e);
                }
            }

            @Override
            public int size() {
                return offsets.length;
            }
        };
    }

    /** Encodes events as they come. */
    static final class Builder {
        /** Small enough for the collector to treat as an ordinary object. */
        private static final Threshold BLOCK_BYTES = Threshold.bytes("event-block", 256 << 10);

        private final List<ByteString> blocks = new ArrayList<>();
        private final ByteString.Output block = ByteString.newOutput();
        private final CodedOutputStream out = CodedOutputStream.newInstance(block, 64);
        private int[] offsets = new int[8];
        private int count;
        private int bytes;

        /** Adds an event, and returns the bytes that it takes. */
        int add(Event event) {
            if (count == offsets.length) {
                offsets = Arrays.copyOf(offsets, count + count / 2);
            }
            offsets[count++] = bytes;
            int size = CodedOutputStream.computeMessageSize(WatchResponse.EVENTS_FIELD_NUMBER, event);
            bytes += size;
            try {
                out.writeMessage(WatchResponse.EVENTS_FIELD_NUMBER, event);
                out.flush();
            } catch (IOException e) {
                throw new UncheckedIOException("writing to memory does not fail", e);
            }
            if (block.size() >= BLOCK_BYTES.get()) {
                blocks.add(block.toByteString());
                block.reset();
            }
            return size;
        }

        int bytes() {
            return bytes;
        }

        /** The batch, or null where no event was added. */
        @Nullable
        EncodedEvents build(long revision) {
            blocks.add(block.toByteString());
            byte[] encoded = ByteString.copyFrom(blocks).toByteArray();
            return count == 0 ? null : new EncodedEvents(revision, encoded, Arrays.copyOf(offsets, count));
        }
    }
}
