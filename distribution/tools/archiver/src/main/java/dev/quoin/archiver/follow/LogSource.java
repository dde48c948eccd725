package dev.quoin.archiver.follow;

import dev.quoin.archiver.store.RefusedException;
import dev.quoin.client.Client;
import dev.quoin.os.FailureText;
import dev.quoin.rpc.archive.ReadLogRequest;
import dev.quoin.rpc.archive.ReadLogResponse;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Reads the log from one member, and from the next when that one fails or no longer has it. One thread. */
final class LogSource implements AutoCloseable {

    private static final int CALL_SECONDS_MAX = 10;

    private final List<String> endpoints;
    private final List<Client> members;
    private int current;
    private boolean answered;

    LogSource(Client client) {
        endpoints = client.endpoints();
        members = endpoints.stream().map(client::forEndpoint).toList();
    }

    /** The member that answered last. */
    Client member() {
        return members.get(current);
    }

    String endpoint() {
        return endpoints.get(current);
    }

    /** {@code COMPACTED} only if no member that answers has the next entry. */
    ReadLogResponse read(ReadLogRequest request) throws IOException {
        return read(AliasingMarshaller.READ_LOG, request);
    }

    /** As {@link #read}, but the entries have only the IDs of their requests. */
    ReadLogResponse readIds(ReadLogRequest request) throws IOException {
        return read(RequestIds.READ_LOG, request);
    }

    private ReadLogResponse read(MethodDescriptor<ReadLogRequest, ReadLogResponse> method, ReadLogRequest request)
            throws IOException {
        List<String> failures = new ArrayList<>();
        ReadLogResponse compacted = null;
        int first = current;
        int refusals = 0;
        for (int i = 0; i < members.size(); i++) {
            int asked = (first + i) % members.size();
            try {
                ReadLogResponse response = call(members.get(asked), method, request);
                answered = true;
                if (response.getState() != ReadLogResponse.State.COMPACTED) {
                    current = asked;
                    return response;
                }
                if (compacted == null) {
                    current = asked;
                    compacted = response;
                }
            } catch (StatusRuntimeException e) {
                failures.add(endpoints.get(asked) + ": " + reason(e));
                refusals += isRefusal(e.getStatus().getCode()) ? 1 : 0;
            }
        }
        if (compacted != null) {
            return compacted;
        }
        String message = "cannot read the log: " + String.join("; ", failures);
        // Later the same answers can come from a bundle that is stopped for a while.
        throw refusals == members.size() && !answered ? new RefusedException(message) : new IOException(message);
    }

    /** Names the last entry that a member has applied. */
    ReadLogResponse position() throws IOException {
        ReadLogResponse now = read(ReadLogRequest.getDefaultInstance());
        if (now.getState() != ReadLogResponse.State.CONTINUES) {
            throw new IOException(endpoint() + " is catching up");
        }
        return now;
    }

    /** Changes to the first member that passes a test, beginning with the current one. Returns whether there is one. */
    boolean changeTo(Predicate<Client> test) {
        for (int i = 0; i < members.size(); i++) {
            int asked = (current + i) % members.size();
            try {
                if (test.test(members.get(asked))) {
                    current = asked;
                    return true;
                }
            } catch (StatusRuntimeException e) {
                // A member that does not answer does not pass.
            }
        }
        return false;
    }

    /** As {@link #readIds}, but asks no other member. */
    ReadLogResponse readIdsFromCurrent(ReadLogRequest request) throws IOException {
        try {
            return call(member(), RequestIds.READ_LOG, request);
        } catch (StatusRuntimeException e) {
            throw new IOException("cannot read the log: " + endpoint() + ": " + reason(e), e);
        }
    }

    static ReadLogResponse read(Client member, ReadLogRequest request) {
        return call(member, AliasingMarshaller.READ_LOG, request);
    }

    static ReadLogResponse readIds(Client member, ReadLogRequest request) {
        return call(member, RequestIds.READ_LOG, request);
    }

    private static ReadLogResponse call(
            Client member, MethodDescriptor<ReadLogRequest, ReadLogResponse> method, ReadLogRequest request) {
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(CALL_SECONDS_MAX, TimeUnit.SECONDS);
        return ClientCalls.blockingUnaryCall(member.channel(), method, options, request);
    }

    private static boolean isRefusal(Status.Code code) {
        return code == Status.Code.UNIMPLEMENTED
                || code == Status.Code.PERMISSION_DENIED
                || code == Status.Code.INVALID_ARGUMENT;
    }

    static String reason(StatusRuntimeException failure) {
        Status status = failure.getStatus();
        Throwable cause = status.getCause();
        return switch (status.getCode()) {
            case UNIMPLEMENTED -> "this is not a Quoin member with the feature archive";
            case DEADLINE_EXCEEDED -> "no answer in time";
            case PERMISSION_DENIED, INVALID_ARGUMENT ->
                status.getDescription()
                        + " (the archiver needs a user that has the role quoin-archiver and may read all keys)";
            default ->
                String.valueOf(status.getDescription()).lines().findFirst().orElse("")
                        + (cause == null ? "" : " (" + FailureText.of(cause) + ")");
        };
    }

    @Override
    public void close() {
        members.forEach(Client::close);
    }
}
