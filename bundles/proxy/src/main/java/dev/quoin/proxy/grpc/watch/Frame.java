package dev.quoin.proxy.grpc.watch;

import com.google.protobuf.ByteString;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/**
 * A watch response. The body is encoded once for all watchers, without a watch ID; protobuf allows that field to follow.
 *
 * @param watchId 0 if the body has its own
 */
record Frame(ByteString body, long watchId) {
    static final MethodDescriptor.Marshaller<Frame> MARSHALLER = new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(Frame frame) {
            return new Encoded(
                    frame.watchId == 0
                            ? frame.body
                            : frame.body.concat(WatchResponse.newBuilder()
                                    .setWatchId(frame.watchId)
                                    .build()
                                    .toByteString()));
        }

        @Override
        public Frame parse(InputStream in) {
            throw new UnsupportedOperationException("the proxy only sends frames");
        }
    };

    static Frame of(WatchResponse.Builder response) {
        return new Frame(response.build().toByteString(), 0);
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
