package dev.quoin.benchmark;

import dev.quoin.benchmark.HttpRequests.Kind;
import dev.quoin.benchmark.MixedLoad.Api;
import dev.quoin.benchmark.WideRows.Case;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The rows of {@code --wide} that load a member, directly or through a proxy. Each product's proxy stands before its own
 * member, and the CPU time of such a row is the proxy's.
 */
final class ServerRows {
    private static final int HTTP_CONNECTIONS = 64;

    private final WideRows rows;
    private final Pair pair;

    private ServerRows(WideRows rows, Pair pair) {
        this.rows = rows;
        this.pair = pair;
    }

    /** A proxy, and the member behind it. */
    private record Proxied(ServerProcess proxy, ServerProcess member) implements Closeable {
        @Override
        public void close() throws IOException {
            try (member) {
                proxy.close();
            }
        }
    }

    static void run(WideRows rows, Pair pair) throws IOException, InterruptedException {
        new ServerRows(rows, pair).v3();
        new ServerRows(rows, pair.withV2()).v2();
    }

    private void v3() throws IOException, InterruptedException {
        Options options = pair.options();
        List<Case> grpc = new GrpcCases(options).all();
        List<Case> json = List.of(
                http(options, "JSON gateway: put", Kind.JSON_PUT, 30_000),
                http(options, "JSON gateway: get", Kind.JSON_GET, 30_000));
        member(Stream.concat(grpc.stream(), json.stream()).toList());
        proxy(
                through("TCP gateway", grpc, "gRPC: (put|get|list)"),
                Api.GRPC,
                "ready to proxy client requests",
                member -> v3Proxy("gateway", member));
        proxy(
                through("gRPC proxy", grpc, "gRPC: (put|get|serializable get|watchers of one key.*)"),
                Api.GRPC,
                "started gRPC proxy",
                member -> v3Proxy("grpc-proxy", member, "--advertise-client-url="));
        if (ClientRows.areWanted(options)) {
            try (ServerProcess quoin = start(pair.quoin())) {
                ClientRows.run(rows, options, quoin);
            }
        }
    }

    private void v2() throws IOException, InterruptedException {
        Options options = pair.options();
        List<Case> v2 = List.of(
                http(options, "v2: set", Kind.V2_SET, 40_000),
                http(options, "v2: get", Kind.V2_GET, 70_000),
                new Case(
                        "v2: wait",
                        100,
                        "waiting clients",
                        (server, size) -> new V2Waits(
                                        "", options.width(size), (int) Math.ceilDiv(options.requests(40_000), size))
                                .run(server)),
                // This load comes last, because it leaves a large store behind.
                http(options, "v2: append in order", Kind.V2_APPEND, 30_000));
        member(v2);
        proxy(
                through("v2 proxy", v2, "v2: (set|get)"),
                Api.V2,
                "endpoints found",
                member -> List.of(
                        "--proxy=on",
                        "--listen-client-urls=http://127.0.0.1:PORT",
                        "--initial-cluster=m=" + member.server().peerUrl()));
    }

    private static Case http(Options options, String name, Kind kind, long count) {
        return new Case(
                name,
                Requests.VALUE_BYTES,
                "bytes",
                (server, size) -> HttpRequests.of(
                                name, kind, size, options.width(HTTP_CONNECTIONS), options.requests(count))
                        .run(server));
    }

    private static List<Case> through(String proxy, List<Case> cases, String names) {
        return cases.stream()
                .filter(each -> each.row().name().matches(names))
                .map(each -> each.through(proxy))
                .toList();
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

    private static ServerProcess start(Subject subject) throws IOException {
        return ServerProcess.start(subject, Options.BOTH_CPUS, false);
    }

    private void member(List<Case> cases) throws IOException, InterruptedException {
        try (Pair.Both<ServerProcess> members = pair.both(ServerRows::start)) {
            rows.compare(cases, members, Function.identity());
        }
    }

    /** The earlier requests go through the proxy, so that it has the same age as its member. */
    private void proxy(List<Case> cases, Api api, String readyLine, Function<ServerProcess, List<String>> arguments)
            throws IOException, InterruptedException {
        try (Pair.Both<Proxied> proxies = pair.both(subject -> {
            ServerProcess member = start(subject.unused());
            ServerProcess proxy = ServerProcess.proxy(subject, Options.BOTH_CPUS, arguments.apply(member), readyLine);
            MixedLoad.send(List.of(proxy), List.of(api));
            return new Proxied(proxy, member);
        })) {
            rows.compare(cases, proxies, Proxied::proxy);
        }
    }
}
