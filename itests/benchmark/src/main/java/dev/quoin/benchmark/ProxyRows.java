package dev.quoin.benchmark;

import java.io.IOException;
import java.util.List;

/** The three proxies of etcd and of Quoin, in front of one Quoin member. The figures, CPU time included, are the proxy's. */
final class ProxyRows {
    private static final long KEYS = 1_000;

    private final Pair pair;
    private final Options options;

    ProxyRows(Pair pair) {
        this.pair = pair;
        this.options = pair.options();
    }

    void run() throws IOException, InterruptedException {
        Requests requests = new Requests(KEYS);
        Pair old = pair.withV2();
        try (ServerProcess member = ServerProcess.start(old.quoin(), Options.BOTH_CPUS, false)) {
            pair.warmUp(member);
            String endpoints = "--endpoints=127.0.0.1:" + member.port();
            compare(
                    pair,
                    List.of("gateway", "start", "--listen-addr=127.0.0.1:PORT", endpoints),
                    "ready to proxy client requests",
                    unary("TCP gateway: serializable range", requests.ranges(true)));
            compare(
                    pair,
                    List.of(
                            "grpc-proxy",
                            "start",
                            "--listen-addr=127.0.0.1:PORT",
                            endpoints,
                            "--advertise-client-url="),
                    "started gRPC proxy",
                    unary("grpc-proxy: put", requests.puts()),
                    unary("grpc-proxy: linearizable range", requests.ranges(false)),
                    unary("grpc-proxy: cached range", requests.ranges(true)),
                    new FanOut("grpc-proxy: watch 1 → 10,000", options.width(100), options.width(10_000), (int)
                            options.scaled(150)));
            compare(
                    old,
                    List.of(
                            "--proxy=on",
                            "--listen-client-urls=http://127.0.0.1:PORT",
                            "--initial-cluster=m=" + member.server().peerUrl()),
                    "endpoints found",
                    new HttpGets("v2 proxy: get 32/32", "/v2/keys/", options.width(32), options.scaled(60_000)));
        }
    }

    private Operation unary(String name, Load.RequestSource source) {
        return pair.unary(name, 100, 1000, 150_000, source);
    }

    private void compare(Pair of, List<String> arguments, String readyLine, Operation... all)
            throws IOException, InterruptedException {
        if (of.wanted(List.of(all)).isEmpty()) {
            return;
        }
        try (ServerProcess a = ServerProcess.proxy(of.etcd(), options.serverCpus, arguments, readyLine);
                ServerProcess b = ServerProcess.proxy(of.quoin(), options.serverCpus, arguments, readyLine)) {
            of.compare(List.of(all), a, b);
        }
    }
}
