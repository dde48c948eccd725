package dev.quoin.proxy.grpc.watch;

import com.google.protobuf.ByteString;
import dev.quoin.calls.stream.GatheredMessages;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/**
 * A watch response. The body is encoded once for all watchers, without a watch ID; protobuf allows that field to follow.
 *
 * @param idField empty if the body has its own
 */
record Frame(ByteString body, ByteString idField) implements GatheredMessages.Message {
    static final MethodDescriptor.Marshaller<Frame> MARSHALLER = new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(Frame frame) {
            return new Encoded(frame.body.concat(frame.idField));
        }

        @Override
        public Frame parse(InputStream in) {
            throw new UnsupportedOperationException("the proxy only sends frames");
        }
    };

    static Frame of(WatchResponse.Builder response) {
        return new Frame(response.build().toByteString(), ByteString.EMPTY);
    }

    static ByteString idField(long watchId) {
        return WatchResponse.newBuilder().setWatchId(watchId).build().toByteString();
    }

    @Override
    public int size() {
        return body.size() + idField.size();
    }

    @Override
    public void copyTo(ByteBuffer target) {
        body.copyTo(target);
        idField.copyTo(target);
    }

    /** Lets gRPC copy the bytes straight into its buffer. */
    private static final class Encoded extends FilterInputStream implements KnownLength, Drainable {
        private final ByteString bytes;

        Encoded(ByteString bytes) {
            super(bytes.newInput());
            this.bytes = bytes;
        }

        @Override
        public int available() {
            return bytes.size();
        }

        @Override
        public int drainTo(OutputStream out) throws IOException {
            bytes.writeTo(out);
            return bytes.size();
        }
    }
}
