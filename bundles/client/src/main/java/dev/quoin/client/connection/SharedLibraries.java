package dev.quoin.client.connection;

import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.mvccpb.KeyValue;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import java.net.URL;

/** Tries the libraries that the application chooses for the client, so that an unsuitable one is named before the first request. */
public final class SharedLibraries {
    private static final String OLDEST_PROTOBUF = "4.33.0";
    private static final String OLDEST_GRPC = "1.75.0";

    private SharedLibraries() {}

    private static final class Tracer extends ClientStreamTracer {
        /** It is the newest method of gRPC's API that the client calls. */
        static void callNewestMethod() {
            new Tracer().inboundHeaders(new Metadata());
        }
    }

    /**
     * It calls them, because a library in a fat jar has no manifest that tells its version.
     *
     * @throws IllegalStateException if the client does not run on the application's protobuf or gRPC
     */
    public static void check() {
        try {
            var unused = KeyValue.getDefaultInstance().getSerializedSize();
        } catch (LinkageError | UnsupportedOperationException e) {
            // The second arises if protobuf 3 precedes protobuf 4 on the class path.
            throw unsuitable(
                    "com.google.protobuf:protobuf-java", OLDEST_PROTOBUF, "com/google/protobuf/Message.class", e);
        }
        try {
            Tracer.callNewestMethod();
        } catch (LinkageError e) {
            throw unsuitable("io.grpc:grpc-api", OLDEST_GRPC, "io/grpc/CallOptions.class", e);
        }
        try {
            var unused = KVGrpc.getPutMethod();
        } catch (LinkageError e) {
            throw unsuitable("io.grpc:grpc-protobuf", OLDEST_GRPC, "io/grpc/protobuf/ProtoUtils.class", e);
        }
    }

    private static IllegalStateException unsuitable(String library, String oldest, String file, Throwable cause) {
        URL found = SharedLibraries.class.getResource("/" + file);
        return new IllegalStateException(
                "Quoin's client needs " + library + " " + oldest + " or later, and "
                        + (found == null ? "the application has none" : "does not run on the one in " + found)
                        + "; declare a supported version in the application's build, where it overrides that of a"
                        + " parent POM or a BOM",
                cause);
    }
}
