package dev.quoin.client.transport.netty;

import dev.quoin.client.transport.bridge.BridgeMarshaller;
import dev.quoin.client.transport.bridge.SizedStream;
import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.function.Function;

/** Adapts marshallers between gRPC's API and the bridge. Their streams keep the interfaces with which gRPC avoids copying a message. */
final class Marshallers {
    private Marshallers() {}

    static <T> BridgeMarshaller<T> toBridge(MethodDescriptor.Marshaller<T> marshaller) {
        return new Adapter<>(marshaller::stream, marshaller::parse);
    }

    static <T> MethodDescriptor.Marshaller<T> toGrpc(BridgeMarshaller<T> marshaller) {
        return new Adapter<>(marshaller::stream, marshaller::parse);
    }

    private record Adapter<T>(Function<T, InputStream> writer, Function<InputStream, T> parser)
            implements BridgeMarshaller<T>, MethodDescriptor.Marshaller<T> {
        @Override
        public InputStream stream(T message) {
            return adapt(writer.apply(message));
        }

        @Override
        public T parse(InputStream bytes) {
            return parser.apply(adapt(bytes));
        }

        private static InputStream adapt(InputStream bytes) {
            return bytes instanceof KnownLength || bytes instanceof SizedStream ? new StreamAdapter(bytes) : bytes;
        }
    }

    private static final class StreamAdapter extends FilterInputStream implements SizedStream, KnownLength, Drainable {
        StreamAdapter(InputStream bytes) {
            super(bytes);
        }

        @Override
        public int drainTo(OutputStream target) throws IOException {
            if (in instanceof SizedStream sized) {
                return sized.drainTo(target);
            }
            return in instanceof Drainable drainable
                    ? drainable.drainTo(target)
                    : Math.toIntExact(in.transferTo(target));
        }
    }
}
