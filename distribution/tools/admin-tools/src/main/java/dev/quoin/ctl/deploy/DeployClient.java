package dev.quoin.ctl.deploy;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import dev.quoin.client.Client;
import dev.quoin.ctl.Clients;
import dev.quoin.ctl.ClusterOptions;
import dev.quoin.ctl.CommandException;
import dev.quoin.deploy.format.Artifact;
import dev.quoin.deploy.format.Check;
import dev.quoin.deploy.format.ClusterReport;
import dev.quoin.deploy.format.DeployException;
import dev.quoin.deploy.format.DeployMethods;
import dev.quoin.deploy.format.Json;
import dev.quoin.deploy.format.SignedDeployment;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/** Calls {@link DeployMethods}. All of them may be repeated, so a call that fails is tried again, on the next endpoint. */
final class DeployClient implements AutoCloseable {
    private static final int CHUNK_BYTES = 256 << 10;
    private static final int CHUNKS_IN_FLIGHT = 8;
    private static final long PAUSE_MILLIS = 250;
    /** A member answers a poll when its peers have, or have timed out. */
    private static final Duration POLL_LIMIT = Duration.ofSeconds(20);

    private final Client client;
    private final Duration callLimit;
    private final Duration pollLimit;
    private Duration patience = Duration.ofSeconds(5);
    private boolean answered;
    private String cluster = "";
    /** The members' own URLs, which are used once a rollout has ended or blocked the given endpoints. */
    private List<String> otherUrls = List.of();

    private boolean following;

    DeployClient(ClusterOptions options) throws CommandException {
        callLimit = options.commandTimeout().orElse(Duration.ofMinutes(1));
        pollLimit = options.commandTimeout().orElse(POLL_LIMIT);
        client = options.connect();
    }

    /** Sets for how long calls are tried again. A rollout may restart the member that answers. */
    void retryFor(Duration time) {
        patience = time;
        following = true;
    }

    ClusterReport status(boolean inspect) throws DeployException, InterruptedException {
        ClusterReport report =
                Json.read(call(DeployMethods.STATUS, new DeployMethods.StatusQuery(inspect)), ClusterReport.class);
        if (!cluster.isEmpty() && !cluster.equals(report.cluster())) {
            throw new DeployException("one of " + String.join(", ", client.endpoints()) + " belongs to the cluster "
                    + report.cluster() + "; give the members of " + cluster + " in --endpoints");
        }
        cluster = report.cluster();
        otherUrls = report.clientUrls();
        return report;
    }

    /** Returns the hashes of the jars that must be uploaded. */
    List<String> offer(SignedDeployment signed) throws DeployException, InterruptedException {
        return Json.read(call(DeployMethods.OFFER, signed), DeployMethods.MissingJars.class)
                .hashes();
    }

    Map<String, Check> check(DeployMethods.CheckQuery query) throws DeployException, InterruptedException {
        return Json.read(call(DeployMethods.CHECK, query), DeployMethods.Checks.class)
                .members();
    }

    void publish(SignedDeployment signed) throws DeployException, InterruptedException {
        call(DeployMethods.PUBLISH, signed);
    }

    /** Sends a jar in parts, several at a time, and reports the bytes sent so far. */
    void upload(Artifact jar, Path file, LongConsumer progress)
            throws DeployException, IOException, InterruptedException {
        Deque<CompletableFuture<BytesValue>> sent = new ArrayDeque<>();
        try (InputStream in = Files.newInputStream(file)) {
            long offset = 0;
            ByteString data;
            do {
                data = ByteString.copyFrom(in.readNBytes(CHUNK_BYTES));
                while (sent.size() > (data.isEmpty() ? 0 : CHUNKS_IN_FLIGHT - 1)) {
                    sent.remove().get();
                }
                sent.add(send(
                        DeployMethods.UPLOAD, new DeployMethods.Chunk(jar.sha256(), offset, data).encode(), callLimit));
                offset += data.size();
                progress.accept(offset);
            } while (!data.isEmpty());
            sent.remove().get();
        } catch (ExecutionException e) {
            throw new DeployException("cannot upload " + file + ": " + reason(Status.fromThrowable(e)), e);
        }
    }

    private String call(MethodDescriptor<BytesValue, BytesValue> method, Record request)
            throws DeployException, InterruptedException {
        long begun = System.nanoTime();
        for (int attempt = 1; ; attempt++) {
            try {
                String answer = send(
                                method,
                                DeployMethods.message(request),
                                following && request.equals(new DeployMethods.StatusQuery(false))
                                        ? pollLimit
                                        : callLimit)
                        .get()
                        .getValue()
                        .toStringUtf8();
                answered = true;
                return answer;
            } catch (ExecutionException e) {
                Status status = Status.fromThrowable(e);
                boolean untried = attempt < client.endpoints().size();
                boolean inTime = System.nanoTime() - begun < patience.toNanos();
                boolean again =
                        switch (status.getCode()) {
                            case UNAVAILABLE, DEADLINE_EXCEEDED -> inTime;
                            case UNIMPLEMENTED, CANCELLED, INTERNAL -> untried || (answered && inTime);
                            default -> false;
                        };
                if (!again) {
                    throw new DeployException(reason(status), e);
                }
                if (following && !untried) {
                    addOtherMembers();
                }
                if (status.getCode() == Status.Code.UNIMPLEMENTED || following) {
                    client.switchEndpoint();
                }
                pause();
            }
        }
    }

    /** The added URLs get the scheme of the given ones, so that a password never travels without the TLS that was asked for. */
    private void addOtherMembers() {
        List<String> given = client.endpoints();
        String first = given.get(0);
        String scheme = first.matches("(https|unixs):.*") ? "https://" : first.startsWith("http:") ? "http://" : "";
        List<String> all = Stream.concat(
                        given.stream(),
                        otherUrls.stream()
                                .filter(url -> url.startsWith("http") && !first.startsWith("unix:"))
                                .map(url -> url.replaceFirst("^https?://", scheme)))
                .distinct()
                .toList();
        if (!all.equals(given)) {
            client.setEndpoints(all);
        }
    }

    private CompletableFuture<BytesValue> send(
            MethodDescriptor<BytesValue, BytesValue> method, BytesValue request, Duration limit) {
        return client.call(
                method, request, CallOptions.DEFAULT.withDeadlineAfter(limit.toMillis(), TimeUnit.MILLISECONDS));
    }

    private String reason(Status status) {
        String text = Clients.reason(status.asRuntimeException());
        String endpoints = String.join(", ", client.endpoints());
        return switch (status.getCode()) {
            case UNIMPLEMENTED ->
                "no member at " + endpoints + " follows deployments; start the members with --deploy-public-keys";
            case UNAVAILABLE, DEADLINE_EXCEEDED ->
                answered
                        ? "the request to " + endpoints + " failed: " + text + "; see the members' logs"
                        : "no answer from " + endpoints + ": " + text
                                + "; check --endpoints and the TLS options, and that the members are running";
            case PERMISSION_DENIED, UNAUTHENTICATED, INVALID_ARGUMENT -> text + "; give --user with the root role";
            default -> text;
        };
    }

    /** Waits between two polls. */
    static void pause() throws InterruptedException {
        Thread.sleep(PAUSE_MILLIS);
    }

    @Override
    public void close() {
        client.close();
    }
}
