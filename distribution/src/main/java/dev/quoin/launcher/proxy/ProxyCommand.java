package dev.quoin.launcher.proxy;

import dev.quoin.gocompat.flags.Quoted;
import dev.quoin.launcher.flags.Refusal;
import dev.quoin.lib.log.LineForm;
import dev.quoin.lib.log.LogLevel;
import dev.quoin.lib.log.LogSettings;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** {@code etcd gateway start} and {@code etcd grpc-proxy start}. As in etcd, they read no {@code ETCD_} flag variables. */
public final class ProxyCommand {
    /** A checked command line. */
    public record Start(ProxyPlan plan, LogSettings logging) {}

    private static final String GATEWAY = "gateway";
    private static final String LEVEL = "compatibility-level";

    private final PrintStream out;
    private final PrintStream err;
    private final Map<String, String> variables;
    private int status;

    public ProxyCommand(PrintStream out, PrintStream err, Map<String, String> variables) {
        this.out = out;
        this.err = err;
        this.variables = variables;
    }

    public static boolean handles(List<String> arguments) {
        return !arguments.isEmpty() && List.of(GATEWAY, "grpc-proxy").contains(arguments.get(0));
    }

    /** The exit status if there is nothing to start. */
    public int status() {
        return status;
    }

    /** Empty if help or an error was printed. */
    public Optional<Start> read(List<String> arguments) throws IOException {
        String command = arguments.get(0);
        CommandFlags flags = new CommandFlags(command);
        try {
            if (!flags.parse(arguments.subList(1, arguments.size())) || arguments.size() == 1) {
                out.print(usage(command) + "\nFlags:\n" + flags.help());
                return Optional.empty();
            }
            if (!arguments.contains("start")) {
                throw new Refusal(
                        Refusal.Form.USAGE,
                        "unknown command " + Quoted.text(arguments.get(1)) + " for \"etcd " + command + "\"");
            }
            return Optional.of(command.equals(GATEWAY) ? gateway(flags) : grpcProxy(flags));
        } catch (Refusal refusal) {
            boolean usage = refusal.form() == Refusal.Form.USAGE;
            err.print(usage ? "Error: " + refusal.reason() + "\n" + usage(command) : refusal.reason() + "\n");
            status = 1;
            return Optional.empty();
        }
    }

    private static String usage(String command) {
        return "Usage:\n  etcd " + command + " start [flags]\n  etcd " + command + " start --help\n";
    }

    private static Start gateway(CommandFlags flags) throws Refusal {
        if (!flags.text("trusted-ca-file").isEmpty()
                && flags.text("discovery-srv").isEmpty()) {
            throw new Refusal(
                    Refusal.Form.RAW,
                    "--trusted-ca-file verifies only the endpoints that --discovery-srv finds; remove it. The gateway"
                            + " passes TLS through, so give the CA to the clients and the members");
        }
        return start(flags, Map.of("dev.quoin.proxy.gateway", flags.configuration("proxy")), LogLevel.INFO);
    }

    private Start grpcProxy(CommandFlags flags) throws Refusal {
        String level = flags.isGiven(LEVEL)
                ? flags.text(LEVEL)
                : variables.getOrDefault("ETCD_COMPATIBILITY_LEVEL", flags.text(LEVEL));
        if (!level.matches("3\\.[3-7]")) {
            throw new Refusal(
                    Refusal.Form.USAGE,
                    "invalid argument " + Quoted.text(level) + " for \"--" + LEVEL + "\" flag: use 3.3 to 3.7");
        }
        boolean plain = Stream.of(flags.text("endpoints").split(",", -1)).allMatch(url -> url.startsWith("http://"));
        if (plain && flags.text("discovery-srv").isEmpty() && !(flags.text("cacert") + flags.text("cert")).isEmpty()) {
            throw new Refusal(
                    Refusal.Form.RAW,
                    "--cacert and --cert have no effect, because no endpoint uses TLS; write https:// in --endpoints,"
                            + " or remove them");
        }
        Map<String, Object> proxy = flags.configuration("proxy");
        proxy.put(LEVEL, level);
        return start(
                flags,
                Map.of(
                        "dev.quoin.proxy.grpc",
                        proxy,
                        ProxyPlan.ENDPOINT,
                        GrpcProxyListener.configuration(flags),
                        // As in etcd, /metrics shows a member's metrics.
                        "dev.quoin.metrics.ScrapedMeters",
                        Map.of("quoin.http.paths", "/proxy/metrics")),
                flags.value("debug").equals(true) ? LogLevel.DEBUG : LogLevel.INFO);
    }

    private static Start start(CommandFlags flags, Map<String, Map<String, Object>> configurations, LogLevel level) {
        return new Start(
                ProxyPlan.of(configurations, !flags.text("discovery-srv").isEmpty()),
                new LogSettings(level, LineForm.JSON, List.of("stderr")));
    }
}
