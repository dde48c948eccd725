package dev.quoin.compat.hardship;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Client;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToIntFunction;

/** Debian's HAProxy or nginx in front of a row's members, with the settings that the manual prints. */
enum LoadBalancer {
    HAPROXY_TCP("HAProxy, by connection"),
    HAPROXY("HAProxy, by call"),
    /** Calls share the connections to a member, as the manual advises for a newer HAProxy than Debian 12 has. */
    HAPROXY_SHARED("HAProxy, by call"),
    NGINX("nginx");

    private static final Path MANUAL = Path.of("../../distribution/docs/load-balancers.md");
    private static final String NO_SHARING = " max-reuse 0";
    private static final int WATCH_STREAMS = 500;

    /** Longer than nginx's default time-outs, and than the member's time-out for stalls. */
    private static final Duration SILENCE = Duration.ofSeconds(70);

    private final String heading;

    LoadBalancer(String heading) {
        this.heading = heading;
    }

    void run(Trial trial, Row.Target target) throws IOException {
        Map<Side, Integer> ports = new ConcurrentHashMap<>();
        Map<Side, EventCounter> watches = new ConcurrentHashMap<>();
        ToIntFunction<Side> port = side -> Objects.requireNonNull(ports.get(side));
        String key = "silent/" + this + "/" + target;
        trial.load("a watch begins", side -> {
            ports.put(side, start(side, target.of(side), Server::clientPort));
            Client client = new Client(port.applyAsInt(side));
            side.endWith(client::close);
            EventCounter events = new EventCounter();
            watches.put(side, events);
            long first = Calls.retried(client, client::revision) + 1;
            client.watches().watch(events).onNext(Calls.watch(key, first));
        });
        long begun = System.nanoTime();
        if (this == HAPROXY_SHARED) {
            // HAProxy 2.6.12 cuts off concurrent large responses on a shared connection, those of etcd too.
            Bursts.runWithSmallResponses(trial, port, WATCH_STREAMS);
        } else {
            Bursts.run(trial, port, WATCH_STREAMS);
        }
        SlowReaders.run(trial, port);
        Await.millis(Math.max(0, SILENCE.minusNanos(System.nanoTime() - begun).toMillis()));
        trial.load("the silent watch gets an event", side -> {
            try (Client client = new Client(port.applyAsInt(side))) {
                Calls.retried(client, () -> client.keyValues().txn(Calls.create(key, Calls.bytes("v"))));
            }
            Objects.requireNonNull(watches.get(side)).await(1);
        });
    }

    /** The last member refuses connections, as after a stop, and the health check has not noticed that yet. */
    void skipStoppedMember(Trial trial, Row.Target target) {
        trial.load(this + ": puts beside a stopped member", side -> {
            List<Server> members = target.of(side);
            Server stopped = members.get(members.size() - 1);
            int port = start(side, members, member -> member.equals(stopped) ? Ports.free() : member.clientPort());
            for (int i = 0; i < 2 * members.size(); i++) {
                try (Client client = new Client(port)) {
                    // An assertion, because a trial excuses an outage that etcd has too.
                    assertThatCode(() -> client.keyValues()
                                    .put(Calls.put("balanced", Calls.bytes("v")).build()))
                            .as("a put through %s", this)
                            .doesNotThrowAnyException();
                }
            }
        });
    }

    /** Starts it until the row ends, and returns its port. Calls go to {@code callPort}, and health checks to the client port. */
    private int start(Side side, List<Server> members, ToIntFunction<Server> callPort) throws IOException {
        int port = Ports.free();
        Path directory = Files.createDirectories(Path.of(members.get(0).data() + ".balancer-" + port));
        String file = Files.writeString(directory.resolve("settings"), settings(members, callPort, port))
                .toString();
        ProcessBuilder command = this == NGINX
                ? new ProcessBuilder("/usr/sbin/nginx", "-p", directory.toString(), "-e", "stderr", "-c", file)
                : new ProcessBuilder("/usr/sbin/haproxy", "-db", "-n", "2000", "-f", file);
        Program balancer = Program.start(command, directory.resolve("log"));
        side.endWith(balancer);
        try (Client client = new Client(port)) {
            balancer.await("an answer through " + heading, () -> client.revision() > 0);
        }
        return port;
    }

    private String settings(List<Server> members, ToIntFunction<Server> callPort, int port) throws IOException {
        String page = Files.readString(MANUAL);
        String text = page.substring(page.indexOf("## " + heading)).split("```\\w*\n", -1)[1];
        for (int i = 0; i < Side.MEMBERS; i++) {
            String address = "10.0.0." + (i + 1) + ":2379";
            if (i < members.size()) {
                Server member = members.get(i);
                String check = this == NGINX ? "" : " port " + member.clientPort();
                text = text.replace(address, "127.0.0.1:" + callPort.applyAsInt(member) + check);
            } else {
                text = text.replaceFirst(".*" + address + ".*\n", "");
            }
        }
        text = text.replaceFirst("(bind|listen) :?2379", "$1 127.0.0.1:" + port);
        if (this == HAPROXY_SHARED) {
            assertThat(text).contains(NO_SHARING);
            text = text.replace(NO_SHARING, "");
        }
        if (this != NGINX) {
            // etcd 3.4 has no /readyz.
            return members.get(0).kind() == Server.Kind.ETCD ? text.replace("/readyz", "/version") : text;
        }
        StringBuilder local = new StringBuilder("http { access_log off;");
        for (String module : List.of("client_body", "proxy", "fastcgi", "uwsgi", "scgi")) {
            local.append(module).append("_temp_path temp;");
        }
        return "daemon off; master_process off; pid pid;" + text.replace("http {", local);
    }
}
