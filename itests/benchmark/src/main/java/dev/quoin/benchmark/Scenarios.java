package dev.quoin.benchmark;

import java.util.ArrayList;
import java.util.List;

/** The rows. */
final class Scenarios {

    private static final long KEYS = 100_000;

    private Scenarios() {}

    static List<Operation> all(double scale) {
        Requests requests = new Requests(KEYS);
        List<Operation> rows = new ArrayList<>();
        int[][] shapes = {{1, 1}, {10, 100}, {100, 1000}};
        for (int[] shape : shapes) {
            rows.add(unary("put", shape, scaled(shape[1] == 1 ? 40_000 : 100_000, scale), requests.puts(), false));
        }
        for (int[] shape : shapes) {
            long count = scaled(shape[1] == 1 ? 40_000 : 150_000, scale);
            rows.add(unary("serializable range", shape, count, requests.ranges(true), false));
            rows.add(unary("linearizable range", shape, count, requests.ranges(false), false));
        }
        int[] many = {100, 1000};
        rows.add(unary("mixed 80/20", many, scaled(100_000, scale), requests.mixed(), false));
        rows.add(unary("txn", many, scaled(80_000, scale), requests.txns(), false));
        long ranges = scaled(150_000, scale);
        rows.add(new AuthOperation("auth: put 100/1000", 100, 1000, scaled(100_000, scale), requests.puts(), null));
        rows.add(new AuthOperation(
                "auth: linearizable range 100/1000", 100, 1000, ranges, requests.ranges(false), null));
        rows.add(new AuthOperation("auth: mixed 10/100", 10, 100, scaled(20_000, scale), requests.mixed(), null));
        for (String password : List.of(AuthOperation.PASSWORD, "wrong")) {
            String name = "auth: mixed 10/100, storm of " + (password.equals("wrong") ? "failing " : "") + "logins";
            rows.add(new AuthOperation(name, 10, 100, scaled(20_000, scale), requests.mixed(), password));
        }
        rows.add(new KeepAlives("lease keep-alive 100/1000", 100, 1000, scaled(150_000, scale)));
        rows.add(new FanOut("watch 1 → 1,000", 10, 1_000, (int) scaled(1_000, scale)));
        rows.add(new FanOut("watch 1 → 10,000", 100, 10_000, (int) scaled(150, scale)));
        rows.add(new GatewayOperation("JSON gateway put 100/100", true, 100, scaled(60_000, scale), KEYS));
        rows.add(new GatewayOperation("JSON gateway range 100/100", false, 100, scaled(60_000, scale), KEYS));
        rows.add(unary("range over TLS", many, scaled(100_000, scale), requests.ranges(true), true));
        rows.add(new V2Requests("v2 set 100/100", 100, scaled(100_000, scale), true));
        rows.add(new V2Requests("v2 get 100/100", 100, scaled(150_000, scale), false));
        rows.add(new V2Waits("v2 wait 1 → 10,000", (int) Math.min(10_000, scaled(10_000, scale)), 10));
        return rows;
    }

    private static Operation unary(String what, int[] shape, long count, Load.RequestSource source, boolean tls) {
        return new UnaryOperation(what + " " + shape[0] + "/" + shape[1], shape[0], shape[1], count, source, tls);
    }

    private static long scaled(long count, double scale) {
        return Math.max(1, Math.round(count * scale));
    }
}
