package dev.quoin.etcdctl.cli;

import com.google.protobuf.ByteString;
import dev.quoin.gocompat.x509.SelfSigned;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.PutResponse;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.mvccpb.KeyValue;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Answers puts and ranges on loopback, for the commands that a tool runs to fill its class cache. It ends with the process. */
public final class TrainingServer extends KVGrpc.KVImplBase {
    private TrainingServer() {}

    /**
     * Starts one server without TLS and one with it, and returns the options with which a tool reaches each.
     *
     * @param work a directory for the certificate and its key
     */
    public static List<List<String>> start(Path work) throws IOException, GeneralSecurityException {
        Path certificate = work.resolve("certificate.pem");
        Path key = work.resolve("key.pem");
        SelfSigned.rsa(List.of("localhost"), 1, Instant.now().minus(Duration.ofDays(1)))
                .write(certificate, key);
        int plain = builder().build().start().getPort();
        int secure = builder()
                .useTransportSecurity(certificate.toFile(), key.toFile())
                .build()
                .start()
                .getPort();
        return List.of(
                List.of("--endpoints=127.0.0.1:" + plain),
                List.of(
                        "--endpoints=https://localhost:" + secure,
                        "--cacert=" + certificate,
                        "--cert=" + certificate,
                        "--key=" + key));
    }

    private static NettyServerBuilder builder() {
        return NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new TrainingServer());
    }

    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> response) {
        response.onNext(PutResponse.getDefaultInstance());
        response.onCompleted();
    }

    @Override
    public void range(RangeRequest request, StreamObserver<RangeResponse> response) {
        response.onNext(RangeResponse.newBuilder()
                .addKvs(KeyValue.newBuilder().setKey(request.getKey()).setValue(ByteString.copyFromUtf8("{}")))
                .build());
        response.onCompleted();
    }
}
