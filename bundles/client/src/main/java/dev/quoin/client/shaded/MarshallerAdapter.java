package dev.quoin.client.shaded;

import dev.quoin.shaded.io.grpc.Drainable;
import dev.quoin.shaded.io.grpc.KnownLength;
import dev.quoin.shaded.io.grpc.MethodDescriptor;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/** An application's marshaller as a shaded one. Its streams keep the interfaces with which gRPC avoids copying a message. */
final class MarshallerAdapter<T> implements MethodDescriptor.Marshaller<T> {
    private final io.grpc.MethodDescriptor.Marshaller<T> marshaller;

    MarshallerAdapter(io.grpc.MethodDescriptor.Marshaller<T> marshaller) {
        this.marshaller = marshaller;
    }

    @Override
    public InputStream stream(T message) {
        InputStream bytes = marshaller.stream(message);
        return bytes instanceof io.grpc.KnownLength ? new SizedStream(bytes) : bytes;
    }

    @Override
    public T parse(InputStream bytes) {
        return marshaller.parse(bytes instanceof KnownLength ? new SizedStream(bytes) : bytes);
    }

    private static final class SizedStream extends FilterInputStream
            implements KnownLength, io.grpc.KnownLength, Drainable {
        SizedStream(InputStream bytes) {
            super(bytes);
        }

        @Override
        public int drainTo(OutputStream target) throws IOException {
            return in instanceof io.grpc.Drainable drainable
                    ? drainable.drainTo(target)
                    : Math.toIntExact(in.transferTo(target));
        }
    }
}
