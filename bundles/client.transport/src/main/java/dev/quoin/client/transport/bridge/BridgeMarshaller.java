package dev.quoin.client.transport.bridge;

import java.io.InputStream;

/** gRPC's {@code Marshaller}. A stream that knows its length is a {@link SizedStream}. */
public interface BridgeMarshaller<T> {
    InputStream stream(T message);

    T parse(InputStream bytes);
}
