package dev.quoin.archiver.follow;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.WireFormat;
import dev.quoin.rpc.archive.LogBatch;
import dev.quoin.rpc.archive.LogEntry;
import dev.quoin.rpc.archive.ReadLogRequest;
import dev.quoin.rpc.archive.ReadLogResponse;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import dev.quoin.rpc.etcdserverpb.RequestHeader;
import dev.quoin.rpc.grpc.archive.ArchiveGrpc;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/** Reads the IDs of requests, and skips their keys and values: the heap has no room for a second large entry. */
final class RequestIds implements MethodDescriptor.Marshaller<ReadLogResponse> {

    /** {@code ReadLog}, with the data of each entry reduced to a request that has only its ID. */
    static final MethodDescriptor<ReadLogRequest, ReadLogResponse> READ_LOG = ArchiveGrpc.getReadLogMethod().toBuilder(
                    ArchiveGrpc.getReadLogMethod().getRequestMarshaller(), new RequestIds())
            .build();

    private static final List<Integer> PATH_TO_DATA =
            List.of(ReadLogResponse.BATCH_FIELD_NUMBER, LogBatch.ENTRIES_FIELD_NUMBER, LogEntry.DATA_FIELD_NUMBER);

    private static final int V2_ID_FIELD = 1;

    private RequestIds() {}

    /** A v2 request has its ID in the first field, and a v3 request in its header. Reads all of the request. */
    static long of(CodedInputStream request) throws IOException {
        long id = 0;
        for (int tag = request.readTag(); tag != 0; tag = request.readTag()) {
            int field = WireFormat.getTagFieldNumber(tag);
            if (id == 0 && field == V2_ID_FIELD) {
                id = request.readUInt64();
            } else if (id == 0 && field == InternalRaftRequest.HEADER_FIELD_NUMBER) {
                id = RequestHeader.parseFrom(request.readBytes()).getID();
            } else {
                request.skipField(tag);
            }
        }
        return id;
    }

    @Override
    public ReadLogResponse parse(InputStream response) {
        try {
            return ReadLogResponse.parseFrom(reduce(CodedInputStream.newInstance(response), PATH_TO_DATA));
        } catch (IOException e) {
            throw Status.INTERNAL
                    .withDescription("the response is not valid")
                    .withCause(e)
                    .asRuntimeException();
        }
    }

    /** Copies a message, but reduces the requests to which the field numbers lead. */
    private static ByteString reduce(CodedInputStream message, List<Integer> path) throws IOException {
        if (path.isEmpty()) {
            return message.isAtEnd()
                    ? ByteString.EMPTY
                    : InternalRaftRequest.newBuilder()
                            .setHeader(RequestHeader.newBuilder().setID(of(message)))
                            .build()
                            .toByteString();
        }
        UnknownFieldSet.Builder fields = UnknownFieldSet.newBuilder();
        int next = path.get(0);
        for (int tag = message.readTag(); tag != 0; tag = message.readTag()) {
            if (WireFormat.getTagFieldNumber(tag) == next) {
                int outer = message.pushLimit(message.readRawVarint32());
                fields.mergeLengthDelimitedField(next, reduce(message, path.subList(1, path.size())));
                message.popLimit(outer);
            } else {
                fields.mergeFieldFrom(tag, message);
            }
        }
        return fields.build().toByteString();
    }

    @Override
    public InputStream stream(ReadLogResponse response) {
        return response.toByteString().newInput();
    }
}
