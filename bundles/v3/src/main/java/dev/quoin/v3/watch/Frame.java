package dev.quoin.v3.watch;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.quoin.calls.stream.GatheredMessages;
import io.grpc.Drainable;
import io.grpc.KnownLength;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;

/**
 * A {@code WatchResponse} as it goes on the wire, in two parts: what differs between watchers (header, watch id), and the
 * events, which many share. Neither array may be changed.
 */
final class Frame implements Outgoing, GatheredMessages.Message {

    private final byte[] head;
    private final byte[] events;
    private final int from;
    private final int to;

    Frame(byte[] head, byte[] events) {
        this(head, events, 0, events.length);
    }

    /** Creates a frame with the bytes of {@code events} from offset {@code from} up to, but excluding, {@code to}. */
    Frame(byte[] head, byte[] events, int from, int to) {
        this.head = head;
        this.events = events;
        this.from = from;
        this.to = to;
    }

    @Override
    public long heapBytes() {
        return size();
    }

    @Override
    public Iterator<ByteString> parts() {
        return List.of(bytes()).iterator();
    }

    @Override
    public int size() {
        return head.length + to - from;
    }

    @Override
    public void copyTo(ByteBuffer target) {
        target.put(head).put(events, from, to - from);
    }

    /** All bytes, without a copy. */
    ByteString bytes() {
        return UnsafeByteOperations.unsafeWrap(head).concat(UnsafeByteOperations.unsafeWrap(events, from, to - from));
    }

    InputStream stream() {
        return new Body(this);
    }

    /** Streams a frame to the transport, without an intermediate copy if the transport uses {@link Drainable}. */
    private static final class Body extends InputStream implements KnownLength, Drainable {

        private final Frame frame;
        private int position;

        Body(Frame frame) {
            this.frame = frame;
        }

        @Override
        public int available() {
            return frame.size() - position;
        }

        @Override
        public int read() {
            if (available() == 0) {
                return -1;
            }
            int inEvents = position - frame.head.length;
            byte value = inEvents < 0 ? frame.head[position] : frame.events[frame.from + inEvents];
            position++;
            return value & 0xff;
        }

        @Override
        public int read(byte[] target, int offset, int length) {
            if (available() == 0) {
                return length == 0 ? 0 : -1;
            }
            int inEvents = position - frame.head.length;
            byte[] source = inEvents < 0 ? frame.head : frame.events;
            int from = inEvents < 0 ? position : frame.from + inEvents;
            int count = Math.min(length, inEvents < 0 ? -inEvents : available());
            System.arraycopy(source, from, target, offset, count);
            position += count;
            return count;
        }

        @Override
        public int drainTo(OutputStream target) throws IOException {
            int drained = available();
            int inEvents = position - frame.head.length;
            if (inEvents < 0) {
                target.write(frame.head, position, -inEvents);
                inEvents = 0;
            }
            target.write(frame.events, frame.from + inEvents, frame.to - frame.from - inEvents);
            position = frame.size();
            return drained;
        }
    }
}
