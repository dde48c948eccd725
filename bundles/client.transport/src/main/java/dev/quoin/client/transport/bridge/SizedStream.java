package dev.quoin.client.transport.bridge;

import java.io.IOException;
import java.io.OutputStream;

/** gRPC's {@code KnownLength} and {@code Drainable}: an input stream whose {@code available()} is all that is left of it. */
public interface SizedStream {
    int drainTo(OutputStream target) throws IOException;
}
