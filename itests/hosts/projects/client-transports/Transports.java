package example;

import com.google.gson.Gson;
import dev.quoin.client.Client;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.PutResponse;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.ServerBuilder;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.netty.channel.ChannelOption;
import java.io.IOException;
import java.net.InetSocketAddress;

/** Uses the libraries that the client 1.0.0 brought with it. */
public final class Transports {
    public static void main(String[] arguments) throws IOException {
        KVGrpc.KVImplBase service = new KVGrpc.KVImplBase() {
            @Override
            public void put(PutRequest request, StreamObserver<PutResponse> reply) {
                reply.onNext(PutResponse.getDefaultInstance());
                reply.onCompleted();
            }
        };
        Server netty = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .withChildOption(ChannelOption.TCP_NODELAY, true)
                .addService(service)
                .build()
                .start();
        call(netty, NettyChannelBuilder.forAddress("127.0.0.1", netty.getPort()).usePlaintext().build());
        call(
                InProcessServerBuilder.forName("fake").addService(service).build().start(),
                InProcessChannelBuilder.forName("fake").build());
        System.out.println(new Gson().toJson(ServerBuilder.forPort(0).getClass().getSimpleName()));
    }

    private static void call(Server server, ManagedChannel channel) {
        try (Client client = Client.over(channel)) {
            client.put("k", "v").join();
        } finally {
            channel.shutdownNow();
            server.shutdownNow();
        }
    }
}
