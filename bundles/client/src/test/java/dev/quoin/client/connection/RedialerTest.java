package dev.quoin.client.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class RedialerTest {
    @Test
    void eachTryWaitsLongerUntilThereHasBeenALongCalm() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 1_000, InetAddress.getLoopbackAddress())) {
            AtomicInteger dials = new AtomicInteger(-1);
            // Each dial asks for the TLS settings, and null stands for none.
            Settings settings = new Settings(() -> {
                dials.incrementAndGet();
                return null;
            });
            try (Transport transport = new Transport(settings)) {
                List<Endpoint> stalled = List.of(
                        new Endpoint(transport.dial(new EndpointAddress("127.0.0.1", silent.getLocalPort(), true)), 1));
                Redialer redialer = new Redialer(
                        transport,
                        new Probes(new Tokens(stalled.get(0).channel, transport, settings), settings),
                        (old, fresh) -> false);
                tick(redialer, List.of(), 100);
                assertThat(dials).hasValue(0);
                tick(redialer, stalled, 24);
                assertThat(dials).hasValue(3);
                tick(redialer, stalled, 240);
                assertThat(dials.getAndSet(0)).isBetween(8, 10);
                tick(redialer, List.of(), 100);
                tick(redialer, stalled, 24);
                assertThat(dials.getAndSet(0)).isOne();
                tick(redialer, List.of(), 128);
                tick(redialer, stalled, 24);
                assertThat(dials).hasValue(3);
            }
        }
    }

    private static void tick(Redialer redialer, List<Endpoint> stalled, int times) {
        for (int i = 0; i < times; i++) {
            redialer.tick(stalled);
        }
    }
}
