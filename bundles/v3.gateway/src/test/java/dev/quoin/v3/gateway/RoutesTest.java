package dev.quoin.v3.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.rpc.grpc.etcdserverpb.AuthGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.ClusterGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.LeaseGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.MaintenanceGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.WatchGrpc;
import dev.quoin.rpc.grpc.v3electionpb.ElectionGrpc;
import dev.quoin.rpc.grpc.v3lockpb.LockGrpc;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RoutesTest {

    @Test
    void everyMethodButRangeStreamHasAPath() {
        List<String> routed = Routes.all().stream()
                .map(route -> route.method().getFullMethodName())
                .toList();
        assertThat(Stream.of(
                                KVGrpc.getServiceDescriptor(),
                                WatchGrpc.getServiceDescriptor(),
                                LeaseGrpc.getServiceDescriptor(),
                                ClusterGrpc.getServiceDescriptor(),
                                MaintenanceGrpc.getServiceDescriptor(),
                                AuthGrpc.getServiceDescriptor(),
                                LockGrpc.getServiceDescriptor(),
                                ElectionGrpc.getServiceDescriptor())
                        .flatMap(service -> service.getMethods().stream())
                        .map(MethodDescriptor::getFullMethodName)
                        .filter(name -> !routed.contains(name)))
                .containsExactly("etcdserverpb.KV/RangeStream");
    }

    @Test
    void aPathExistsFromTheVersionThatAddedIt() {
        assertThat(Routes.find("/v3/auth/status", Version.of("3.4.23"))).isNull();
        assertThat(Routes.find("/v3beta/auth/status", Version.of("3.5.33"))).isNotNull();
    }
}
