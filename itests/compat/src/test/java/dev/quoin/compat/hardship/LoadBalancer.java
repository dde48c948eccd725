package dev.quoin.compat.hardship;

import static org.assertj.core.api.Assertions.assertThatCode;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Client;
import dev.quoin.itests.support.Intermediary;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToIntFunction;

/** Debian's HAProxy or nginx in front of a row's members, with the settings that the manual prints. */
enum LoadBalancer {
    HAPROXY_TCP(Intermediary.HAPROXY_TCP),
    HAPROXY(Intermediary.HAPROXY),
    HAPROXY_SHARED(Intermediary.HAPROXY_SHARED),
    NGINX(Intermediary.NGINX);

    private static final int WATCH_STREAMS = 500;

    /** Longer than nginx's default time-outs, and than the member's time-out for stalls. */
    private static final Duration SILENCE = Duration.ofSeconds(70);

    private final Intermediary intermediary;

    LoadBalancer(Intermediary intermediary) {
        this.intermediary = intermediary;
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
        Path directory =
                Objects.requireNonNull(members.get(0).data().toAbsolutePath().getParent());
        Intermediary.Running balancer = intermediary.start(directory, members, callPort);
        side.endWith(balancer);
        return balancer.port();
    }
}
