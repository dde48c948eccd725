package dev.quoin.archiver.follow;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.UnsafeByteOperations;
import dev.quoin.rpc.archive.ReadLogRequest;
import dev.quoin.rpc.archive.ReadLogResponse;
import dev.quoin.rpc.grpc.archive.ArchiveGrpc;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.IOException;
import java.io.InputStream;

/** Reads a response into one array, which its entries share. gRPC's own marshaller has a large entry on the heap twice. */
final class AliasingMarshaller implements MethodDescriptor.Marshaller<ReadLogResponse> {

    static final MethodDescriptor<ReadLogRequest, ReadLogResponse> READ_LOG = ArchiveGrpc.getReadLogMethod().toBuilder(
                    ArchiveGrpc.getReadLogMethod().getRequestMarshaller(), new AliasingMarshaller())
            .build();

    private AliasingMarshaller() {}

    @Override
    public ReadLogResponse parse(InputStream response) {
        try {
            // All of a message is available, unless it is compressed.
            byte[] available = new byte[response.available()];
            int count = response.readNBytes(available, 0, available.length);
            CodedInputStream in = UnsafeByteOperations.unsafeWrap(available, 0, count)
                    .concat(ByteString.readFrom(response))
                    .newCodedInput();
            in.enableAliasing(true);
            return ReadLogResponse.parseFrom(in);
        } catch (IOException e) {
            throw Status.INTERNAL
                    .withDescription("the response is not valid")
                    .withCause(e)
                    .asRuntimeException();
        }
    }

    @Override
    public InputStream stream(ReadLogResponse response) {
        return response.toByteString().newInput();
    }
}
