package dev.quoin.operator.backup;

import dev.quoin.archiver.store.TemporaryDisk;
import dev.quoin.client.Client;
import dev.quoin.operator.storage.Snapshot;
import dev.quoin.operator.storage.Transfer;
import dev.quoin.os.FailureText;
import dev.quoin.rpc.etcdserverpb.SnapshotRequest;
import dev.quoin.rpc.etcdserverpb.SnapshotResponse;
import dev.quoin.rpc.etcdserverpb.StatusRequest;
import dev.quoin.rpc.etcdserverpb.StatusResponse;
import dev.quoin.rpc.grpc.etcdserverpb.MaintenanceGrpc;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/** Takes a verified snapshot from the member with the highest revision, or from the next if that one fails. */
final class SnapshotSource {
    private static final int STATUS_SECONDS_MAX = 15;

    private final Client client;
    private final Transfer transfer;
    private final List<String> failures = new ArrayList<>();

    /** @param clusterId in hexadecimal */
    record Taken(Snapshot snapshot, String etcdVersion, String clusterId) {}

    private record Member(String endpoint, StatusResponse status) {}

    SnapshotSource(Client client, Transfer transfer) {
        this.client = client;
        this.transfer = transfer;
    }

    Taken take(Path file) throws IOException {
        for (Member member : members()) {
            transfer.begin("downloading the snapshot");
            try {
                download(client.forEndpoint(member.endpoint()), file);
                return new Taken(
                        Snapshot.verify(file, transfer),
                        member.status().getVersion(),
                        Long.toHexString(member.status().getHeader().getClusterId()));
            } catch (StatusRuntimeException e) {
                failures.add(member.endpoint() + ": " + describe(e));
            } catch (IOException e) {
                failures.add(member.endpoint() + ": " + Transfer.describe(e));
            }
        }
        throw new IOException("no member gave a snapshot: " + String.join("; ", failures));
    }

    private List<Member> members() {
        Map<String, CompletableFuture<StatusResponse>> calls = new LinkedHashMap<>();
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(STATUS_SECONDS_MAX, TimeUnit.SECONDS);
        for (String endpoint : client.endpoints()) {
            Client member = client.forEndpoint(endpoint);
            calls.put(
                    endpoint,
                    member.call(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance(), options));
        }
        List<Member> members = new ArrayList<>();
        calls.forEach((endpoint, call) -> {
            try {
                members.add(new Member(endpoint, call.join()));
            } catch (CompletionException e) {
                failures.add(endpoint + ": " + describe(e));
            }
        });
        members.sort(Comparator.comparingLong(it -> -it.status().getHeader().getRevision()));
        return members;
    }

    private void download(Client member, Path file) throws IOException {
        ClientCall<SnapshotRequest, SnapshotResponse> call = member.channel()
                .newCall(
                        MaintenanceGrpc.getSnapshotMethod(),
                        CallOptions.DEFAULT.withDeadlineAfter(
                                transfer.remaining().toMillis(), TimeUnit.MILLISECONDS));
        Iterator<SnapshotResponse> pieces =
                ClientCalls.blockingServerStreamingCall(call, SnapshotRequest.getDefaultInstance());
        try (OutputStream out = TemporaryDisk.newOutputStream(file)) {
            while (pieces.hasNext()) {
                SnapshotResponse piece = pieces.next();
                transfer.advance(piece.getBlob().size());
                piece.getBlob().writeTo(out);
            }
        } finally {
            call.cancel("the download has ended", null);
        }
    }

    private static String describe(RuntimeException failure) {
        Status status = Status.fromThrowable(failure);
        Throwable cause = status.getCause();
        return status.getCode()
                + (status.getDescription() == null ? "" : " " + status.getDescription())
                + (cause == null ? "" : ": " + FailureText.of(cause));
    }
}
