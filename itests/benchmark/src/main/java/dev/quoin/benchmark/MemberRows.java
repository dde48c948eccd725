package dev.quoin.benchmark;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** The rows of requests to one member that holds {@link Requests#KEYS} keys. */
final class MemberRows {
    private static final long SYNCED_PUTS = 100_000;

    private final Pair pair;
    private final Options options;
    private final Requests requests = new Requests(Requests.KEYS);

    MemberRows(Pair pair) {
        this.pair = pair;
        this.options = pair.options();
    }

    void run() throws IOException, InterruptedException {
        List<Operation> plain = new ArrayList<>(keyValues());
        plain.addAll(authenticated());
        plain.addAll(streamsAndJson());
        pair.compare(plain, false);
        pair.compare(List.of(pair.unary("range over TLS", 100, 1000, 150_000, requests.ranges(true))), true);
        pair.withV2()
                .compare(
                        List.of(
                                http("v2 set", HttpRequests.Kind.V2_SET, 100_000),
                                http("v2 get", HttpRequests.Kind.V2_GET, 150_000),
                                new V2Waits("v2 wait 1 → 10,000", options.width(10_000), (int) options.scaled(10))),
                        false);
        pair.inTurn(1, List.of("syncs per put, all files, by strace"), subject ->
                new double[] {SyncCount.perPut(subject, options, options.scaled(SYNCED_PUTS))});
    }

    private List<Operation> keyValues() {
        return List.of(
                pair.unary("put", 1, 1, 10_000, requests.puts()),
                pair.unary("put", 10, 100, 100_000, requests.puts()),
                pair.unary("put", 100, 1000, 100_000, requests.puts()),
                pair.unary("linearizable range", 1, 1, 20_000, requests.ranges(false)),
                pair.unary("linearizable range", 10, 100, 150_000, requests.ranges(false)),
                pair.unary("linearizable range", 100, 1000, 150_000, requests.ranges(false)),
                pair.unary("serializable range", 100, 1000, 150_000, requests.ranges(true)),
                pair.unary("mixed 80/20", 100, 1000, 100_000, requests.mixed()),
                pair.unary("txn", 100, 1000, 80_000, requests.txns()),
                pair.unary("list in pages of 500 keys", 1, 1, 1_000, requests.pages(500)));
    }

    private List<Operation> authenticated() {
        return List.of(
                auth("auth: put 100/1000", 100, 100_000, requests.puts(), ""),
                auth("auth: linearizable range 100/1000", 100, 150_000, requests.ranges(false), ""),
                auth("auth: mixed 10/100", 10, 20_000, requests.mixed(), ""),
                auth("auth: mixed 10/100, storm of logins", 10, 20_000, requests.mixed(), AuthOperation.PASSWORD),
                auth("auth: mixed 10/100, storm of failing logins", 10, 20_000, requests.mixed(), "wrong"));
    }

    private Operation auth(String name, int connections, long count, Load.RequestSource source, String storm) {
        return new AuthOperation(
                name,
                options.width(connections),
                options.width(10 * connections),
                options.requests(count),
                source,
                storm.isEmpty() ? null : storm);
    }

    private List<Operation> streamsAndJson() {
        int hundred = options.width(100);
        return List.of(
                new KeepAlives("lease keep-alive 100/1000", hundred, options.width(1000), options.requests(150_000)),
                new FanOut("watch 1 → 1,000", options.width(10), options.width(1_000), (int) options.scaled(1_000)),
                new FanOut("watch 1 → 10,000", hundred, options.width(10_000), (int) options.scaled(150)),
                http("JSON gateway put", HttpRequests.Kind.JSON_PUT, 40_000),
                http("JSON gateway range", HttpRequests.Kind.JSON_GET, 40_000));
    }

    private Operation http(String name, HttpRequests.Kind kind, long count) {
        return HttpRequests.of(
                name + " 100/100", kind, Requests.VALUE_BYTES, options.width(100), options.requests(count));
    }
}
