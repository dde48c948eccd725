package dev.quoin.etcdctl;

import dev.quoin.etcdctl.cli.Terminal;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.PutResponse;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.mvccpb.KeyValue;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Runs common commands against a stand-in server on loopback, so that the JVM can put the classes that they load into
 * its class cache.
 */
public final class Training {
    private Training() {}

    public static void main(String[] arguments) throws IOException {
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new KVGrpc.KVImplBase() {
                    @Override
                    public void put(PutRequest request, StreamObserver<PutResponse> response) {
                        response.onNext(PutResponse.getDefaultInstance());
                        response.onCompleted();
                    }

                    @Override
                    public void range(RangeRequest request, StreamObserver<RangeResponse> response) {
                        response.onNext(RangeResponse.newBuilder()
                                .addKvs(KeyValue.getDefaultInstance())
                                .build());
                        response.onCompleted();
                    }
                })
                .build()
                .start();
        OutputStream nowhere = OutputStream.nullOutputStream();
        for (String line : List.of("put k v", "get k", "get k -w json", "del k", "member list", "endpoint status")) {
            List<String> command = new ArrayList<>(List.of(line.split(" ")));
            command.add("--endpoints=localhost:" + server.getPort());
            Etcdctl.run(command, new Terminal(InputStream.nullInputStream(), nowhere, nowhere, Map.of()));
        }
        Runtime.getRuntime().halt(0);
    }
}
