package dev.quoin.benchmark;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/** The three proxies of etcd and of Quoin, in front of one Quoin member. The figures, CPU time included, are the proxy's. */
final class ProxyRows {
    private static final int MEMBER_PORT = 22379;
    private static final int PROXY_PORT = 22389;
    private static final long KEYS = 1_000;
    private static final String MEMBER = "127.0.0.1:" + MEMBER_PORT;

    private final Options options;
    private final Subject etcd;
    private final Subject quoin;
    private final List<Comparison> rows;

    ProxyRows(Options options, Subject etcd, Subject quoin, List<Comparison> rows) {
        this.options = options;
        this.etcd = etcd;
        this.quoin = quoin;
        this.rows = rows;
    }

    void run() throws IOException, InterruptedException {
        List<String> withV2 = new ArrayList<>(quoin.options());
        withV2.add("--enable-v2");
        Requests requests = new Requests(KEYS);
        try (ServerProcess member =
                ServerProcess.start(new Subject("member", quoin.command(), withV2), "0,1", false, MEMBER_PORT)) {
            compare(
                    port -> List.of("gateway", "start", "--listen-addr=127.0.0.1:" + port, "--endpoints=" + MEMBER),
                    "ready to proxy client requests",
                    unary("gateway: serializable range", requests.ranges(true)));
            compare(
                    port -> List.of(
                            "grpc-proxy",
                            "start",
                            "--listen-addr=127.0.0.1:" + port,
                            "--endpoints=" + MEMBER,
                            "--advertise-client-url="),
                    "started gRPC proxy",
                    unary("grpc-proxy: put", requests.puts()),
                    unary("grpc-proxy: linearizable range", requests.ranges(false)),
                    unary("grpc-proxy: cached range", requests.ranges(true)),
                    new FanOut("grpc-proxy: watch 1 → 10,000", 100, (int) options.unscaled(10_000, 100), (int)
                            scaled(150)));
            compare(
                    port -> List.of(
                            "--proxy=on",
                            "--listen-client-urls=http://127.0.0.1:" + port,
                            "--initial-cluster=m=" + ServerProcess.peerUrl(member.port())),
                    "endpoints found",
                    new HttpGets("v2 proxy: get 32/32", "/v2/keys/", 32, scaled(100_000)));
        }
    }

    private Operation unary(String name, Load.RequestSource source) {
        return new UnaryOperation(name + " 100/1000", 100, 1000, scaled(150_000), source, false);
    }

    private long scaled(long count) {
        return Math.max(1, Math.round(count * options.scale));
    }

    private void compare(IntFunction<List<String>> arguments, String readyLine, Operation... all)
            throws IOException, InterruptedException {
        List<Operation> operations = Stream.of(all)
                .filter(operation -> operation.name().contains(options.only))
                .toList();
        if (operations.isEmpty()) {
            return;
        }
        try (ServerProcess a = ServerProcess.proxy(etcd, options.serverCpus, PROXY_PORT, arguments, readyLine);
                ServerProcess b =
                        ServerProcess.proxy(quoin, options.serverCpus, PROXY_PORT + 1, arguments, readyLine)) {
            for (Operation operation : operations) {
                for (int warmUp = 0; warmUp < options.unscaled(2, 0); warmUp++) {
                    operation.run(a);
                    operation.run(b);
                }
                Comparison comparison = new Comparison(operation.name());
                for (int round = 0; round < options.rounds; round++) {
                    comparison.add(operation.run(a), operation.run(b));
                }
                rows.add(comparison);
                System.out.println(Report.row(comparison));
            }
        }
    }
}
