package dev.quoin.server.access.filter;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.quoin.api.filter.FilteredRequest;
import dev.quoin.rpc.etcdserverpb.CompactionRequest;
import dev.quoin.rpc.etcdserverpb.DeleteRangeRequest;
import dev.quoin.rpc.etcdserverpb.LeaseKeepAliveRequest;
import dev.quoin.rpc.etcdserverpb.LeaseRevokeRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import java.util.List;
import java.util.stream.Stream;

/** A request as filters see it, without passwords. */
public record ClientRequest(String method, Message message, String user, boolean isRoot, int watchers)
        implements FilteredRequest {
    private static final List<String> SECRETS = List.of("password", "hashedPassword");

    public ClientRequest {
        if (method.startsWith("User")) {
            message = withoutSecrets(message);
        }
    }

    private static Message withoutSecrets(Message request) {
        Message.Builder cleared = request.toBuilder();
        for (String name : SECRETS) {
            FieldDescriptor field = request.getDescriptorForType().findFieldByName(name);
            if (field != null) {
                cleared.clearField(field);
            }
        }
        return cleared.build();
    }

    @Override
    public List<PutRequest> puts() {
        if (message instanceof TxnRequest txn) {
            return operations(txn)
                    .filter(RequestOp::hasRequestPut)
                    .map(RequestOp::getRequestPut)
                    .toList();
        }
        return message instanceof PutRequest put ? List.of(put) : List.of();
    }

    /** See {@link RequestFilter#SKIP_ESSENTIAL}. */
    boolean isEssential() {
        if (message instanceof TxnRequest txn) {
            return operations(txn).findAny().isPresent() && operations(txn).allMatch(RequestOp::hasRequestDeleteRange);
        }
        return message instanceof LeaseKeepAliveRequest
                || message instanceof LeaseRevokeRequest
                || message instanceof DeleteRangeRequest
                || message instanceof CompactionRequest;
    }

    /** Returns the request in an operation of a transaction, or the operation itself if it is empty. */
    public static Message unwrap(RequestOp op) {
        return switch (op.getRequestCase()) {
            case REQUEST_PUT -> op.getRequestPut();
            case REQUEST_RANGE -> op.getRequestRange();
            case REQUEST_DELETE_RANGE -> op.getRequestDeleteRange();
            case REQUEST_TXN -> op.getRequestTxn();
            case REQUEST_NOT_SET -> op;
        };
    }

    private static Stream<RequestOp> operations(TxnRequest txn) {
        return Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
                .flatMap(op -> op.hasRequestTxn() ? operations(op.getRequestTxn()) : Stream.of(op));
    }
}
