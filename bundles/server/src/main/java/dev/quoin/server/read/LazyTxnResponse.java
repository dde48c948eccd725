package dev.quoin.server.read;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import dev.quoin.rpc.etcdserverpb.DeleteRangeResponse;
import dev.quoin.rpc.etcdserverpb.PutResponse;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.ResponseHeader;
import dev.quoin.rpc.etcdserverpb.ResponseOp;
import dev.quoin.rpc.etcdserverpb.TxnResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The response to a transaction: a {@link LazyResponse} for each operation of the branch taken. */
public final class LazyTxnResponse extends LazyResponse {
    private static final int NO_FIELD = 0;

    private final boolean succeeded;
    private final List<Operation> operations = new ArrayList<>();
    private ResponseHeader header = ResponseHeader.getDefaultInstance();

    /** @param field the field of {@link ResponseOp} that holds the answer */
    private record Operation(int field, LazyResponse answer) {
        long size() {
            return field == NO_FIELD ? 0 : fieldSize(answer.size());
        }
    }

    public LazyTxnResponse(boolean succeeded) {
        this.succeeded = succeeded;
    }

    /** Adds the response of the next operation, and takes ownership of it. */
    public void add(RequestOp.RequestCase kind, LazyResponse answer) {
        int field =
                switch (kind) {
                    case REQUEST_RANGE -> ResponseOp.RESPONSE_RANGE_FIELD_NUMBER;
                    case REQUEST_PUT -> ResponseOp.RESPONSE_PUT_FIELD_NUMBER;
                    case REQUEST_DELETE_RANGE -> ResponseOp.RESPONSE_DELETE_RANGE_FIELD_NUMBER;
                    case REQUEST_TXN -> ResponseOp.RESPONSE_TXN_FIELD_NUMBER;
                    case REQUEST_NOT_SET -> NO_FIELD;
                };
        operations.add(new Operation(field, answer));
    }

    /** Sets the header; that of a nested transaction stays empty. */
    public void header(ResponseHeader whole) {
        header = whole;
    }

    @Override
    public @Nullable MessageLite complete() {
        List<Listing> unread = new ArrayList<>(0);
        listings(unread);
        return unread.isEmpty() ? build() : null;
    }

    @Override
    void listings(List<Listing> into) {
        for (Operation operation : operations) {
            operation.answer.listings(into);
        }
    }

    @Override
    MessageLite build() {
        TxnResponse.Builder response = frame();
        for (Operation operation : operations) {
            MessageLite built = operation.answer.build();
            ResponseOp.Builder op = ResponseOp.newBuilder();
            switch (operation.field) {
                case ResponseOp.RESPONSE_RANGE_FIELD_NUMBER -> op.setResponseRange((RangeResponse) built);
                case ResponseOp.RESPONSE_PUT_FIELD_NUMBER -> op.setResponsePut((PutResponse) built);
                case ResponseOp.RESPONSE_DELETE_RANGE_FIELD_NUMBER ->
                    op.setResponseDeleteRange((DeleteRangeResponse) built);
                case ResponseOp.RESPONSE_TXN_FIELD_NUMBER -> op.setResponseTxn((TxnResponse) built);
                default -> {}
            }
            response.addResponses(op);
        }
        return response.build();
    }

    private TxnResponse.Builder frame() {
        return TxnResponse.newBuilder().setHeader(header).setSucceeded(succeeded);
    }

    @Override
    long size() {
        long size = frame().build().getSerializedSize();
        for (Operation operation : operations) {
            size += fieldSize(operation.size());
        }
        return size;
    }

    @Override
    void segments(List<Segment> into) {
        into.add(new Segment(frame().build().toByteString(), null));
        for (Operation operation : operations) {
            into.add(fieldHead(TxnResponse.RESPONSES_FIELD_NUMBER, operation.size()));
            if (operation.field != NO_FIELD) {
                into.add(fieldHead(operation.field, operation.answer.size()));
                operation.answer.segments(into);
            }
        }
    }

    /** All these fields have numbers below 16, so that a tag is one byte. */
    private static long fieldSize(long length) {
        return 1 + CodedOutputStream.computeUInt64SizeNoTag(length) + length;
    }

    private static Segment fieldHead(int field, long length) {
        byte[] head = new byte[1 + CodedOutputStream.computeUInt64SizeNoTag(length)];
        CodedOutputStream out = CodedOutputStream.newInstance(head);
        try {
            out.writeTag(field, WireFormat.WIRETYPE_LENGTH_DELIMITED);
            out.writeUInt64NoTag(length);
        } catch (IOException e) {
            throw new UncheckedIOException("an array of the computed size was too small", e);
        }
        return new Segment(UnsafeByteOperations.unsafeWrap(head), null);
    }

    @Override
    public void close() {
        for (Operation operation : operations) {
            operation.answer.close();
        }
    }
}
