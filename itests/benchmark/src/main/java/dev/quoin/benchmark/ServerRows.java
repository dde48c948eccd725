package dev.quoin.benchmark;

import dev.quoin.benchmark.HttpRequests.Kind;
import dev.quoin.benchmark.WideRows.Case;
import java.io.IOException;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The rows of {@code --wide} that load a warm member, directly or through a proxy. Each product's proxy stands before its own
 * member, and the CPU time of such a row is the proxy's.
 */
final class ServerRows {
    private static final int HTTP_CONNECTIONS = 64;

    private final WideRows rows;
    private final Pair pair;
    private final ServerProcess etcd;
    private final ServerProcess quoin;

    private ServerRows(WideRows rows, Pair pair, ServerProcess etcd, ServerProcess quoin) {
        this.rows = rows;
        this.pair = pair;
        this.etcd = etcd;
        this.quoin = quoin;
    }

    static void run(WideRows rows, Pair pair) throws IOException, InterruptedException {
        Options options = pair.options();
        List<Case> grpc = new GrpcCases(options).all();
        List<Case> json = List.of(
                http(options, "JSON gateway: put", Kind.JSON_PUT, 10_000),
                http(options, "JSON gateway: get", Kind.JSON_GET, 10_000));
        List<Case> tcpGateway = through("TCP gateway", grpc, "gRPC: (put|get|list)");
        List<Case> grpcProxy = through("gRPC proxy", grpc, "gRPC: (put|get|serializable get|watchers of one key.*)");
        if (wantsAny(rows, grpc, json, tcpGateway, grpcProxy) || ClientRows.areWanted(options)) {
            try (ServerProcess etcd = ServerProcess.start(pair.etcd(), Options.BOTH_CPUS, false);
                    ServerProcess quoin = ServerProcess.start(pair.quoin(), Options.BOTH_CPUS, false)) {
                pair.warmUp(etcd);
                pair.warmUp(quoin);
                ServerRows servers = new ServerRows(rows, pair, etcd, quoin);
                rows.warmUpInterface(grpc, quoin);
                rows.compare(grpc, etcd, quoin);
                rows.warmUpInterface(json, quoin);
                rows.compare(json, etcd, quoin);
                servers.proxy(tcpGateway, "ready to proxy client requests", member -> v3Proxy("gateway", member));
                servers.proxy(
                        grpcProxy,
                        "started gRPC proxy",
                        member -> v3Proxy("grpc-proxy", member, "--advertise-client-url="));
                ClientRows.run(rows, options, quoin);
            }
        }
        v2(rows, pair);
    }

    private static void v2(WideRows rows, Pair newest) throws IOException, InterruptedException {
        Options options = newest.options();
        List<Case> v2 = List.of(
                http(options, "v2: set", Kind.V2_SET, 15_000),
                http(options, "v2: get", Kind.V2_GET, 25_000),
                new Case(
                        "v2: wait",
                        100,
                        "waiting clients",
                        (server, size) ->
                                new V2Waits("", options.width(size), (int) options.scaled(15_000 / size)).run(server)));
        List<Case> proxied = through("v2 proxy", v2, "v2: (set|get)");
        // This load comes last, because it leaves a large store behind.
        List<Case> appends = List.of(http(options, "v2: append in order", Kind.V2_APPEND, 15_000));
        if (!wantsAny(rows, v2, proxied, appends)) {
            return;
        }
        Pair pair = newest.withV2();
        try (ServerProcess etcd = ServerProcess.start(pair.etcd(), Options.BOTH_CPUS, false);
                ServerProcess quoin = ServerProcess.start(pair.quoin(), Options.BOTH_CPUS, false)) {
            rows.warmUpInterface(v2, quoin);
            rows.compare(v2, etcd, quoin);
            new ServerRows(rows, pair, etcd, quoin)
                    .proxy(
                            proxied,
                            "endpoints found",
                            member -> List.of(
                                    "--proxy=on",
                                    "--listen-client-urls=http://127.0.0.1:PORT",
                                    "--initial-cluster=m=" + member.server().peerUrl()));
            rows.compare(appends, etcd, quoin);
        }
    }

    private static Case http(Options options, String name, Kind kind, long count) {
        return new Case(
                name,
                Requests.VALUE_BYTES,
                "bytes",
                (server, size) -> HttpRequests.of(
                                name, kind, size, options.width(HTTP_CONNECTIONS), options.scaled(count))
                        .run(server));
    }

    private static List<Case> through(String proxy, List<Case> cases, String names) {
        return cases.stream()
                .filter(each -> each.row().name().matches(names))
                .map(each -> each.through(proxy))
                .toList();
    }

    @SafeVarargs
    private static boolean wantsAny(WideRows rows, List<Case>... lists) {
        for (List<Case> cases : lists) {
            if (!rows.wanted(cases).isEmpty()) {
                return true;
            }
        }
        return false;
    }

    private static List<String> v3Proxy(String command, ServerProcess member, String... more) {
        return Stream.concat(
                        Stream.of(
                                command,
                                "start",
                                "--listen-addr=127.0.0.1:PORT",
                                "--endpoints=127.0.0.1:" + member.port()),
                        Stream.of(more))
                .toList();
    }

    private void proxy(List<Case> cases, String readyLine, Function<ServerProcess, List<String>> arguments)
            throws IOException, InterruptedException {
        if (rows.wanted(cases).isEmpty()) {
            return;
        }
        try (ServerProcess a = ServerProcess.proxy(pair.etcd(), Options.BOTH_CPUS, arguments.apply(etcd), readyLine);
                ServerProcess b =
                        ServerProcess.proxy(pair.quoin(), Options.BOTH_CPUS, arguments.apply(quoin), readyLine)) {
            rows.warmUpInterface(cases, b);
            rows.compare(cases, a, b);
        }
    }
}
