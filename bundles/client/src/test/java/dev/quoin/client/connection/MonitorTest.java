package dev.quoin.client.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Slow members, which are not hung. A tick is an hour, so only the times that a test sets count. */
final class MonitorTest {
    private static final long TICK = Duration.ofHours(1).toNanos();

    private final Endpoint used = new Endpoint(new UnusedChannel());
    private final Endpoint spare = new Endpoint(new UnusedChannel());
    private final SendTracer tracer = new SendTracer(used);
    private Transport transport;
    private Monitor monitor;
    private boolean abandoned;

    @BeforeEach
    void start() {
        Settings settings = new Settings(() -> null);
        settings.monitorTick = Duration.ofNanos(TICK);
        transport = new Transport(settings);
        monitor = new Monitor(() -> List.of(used, spare), (stalled, fresh) -> false, transport, settings);
        tracer.lastReceived = ticksAgo(10);
        used.attempts.add(new Endpoint.OpenAttempt() {
            @Override
            public long started() {
                return ticksAgo(10);
            }

            @Override
            public boolean isAnswered() {
                return true;
            }

            @Override
            public long lastReceived() {
                return tracer.lastReceived;
            }

            @Override
            public void abandon() {
                abandoned = true;
            }
        });
    }

    @AfterEach
    void stop() {
        transport.close();
    }

    private static long ticksAgo(int ticks) {
        return System.nanoTime() - ticks * TICK;
    }

    private boolean abandons(int ticksWaited, int ticksOfSpare) {
        used.unconfirmed = true;
        used.unconfirmedSince = ticksAgo(ticksWaited);
        spare.lastRead = new Endpoint.PassedRead(ticksAgo(1), ticksOfSpare * TICK);
        abandoned = false;
        monitor.tick();
        return abandoned;
    }

    @Test
    void aCallMovesOnlyToAMemberThatIsMuchFaster() {
        assertThat(abandons(5, 6)).isFalse();
        assertThat(abandons(5, 1)).isTrue();
        assertThat(abandons(25, 6)).isTrue();
    }

    @Test
    void aCallStaysWhileALargeResponseArrives() {
        used.lastResponse = ticksAgo(10);
        tracer.newClientStreamTracer(ClientStreamTracer.StreamInfo.newBuilder().build(), new Metadata())
                .inboundWireSize(SendTracer.LARGE_PART_BYTES);
        assertThat(abandons(5, 1)).isFalse();
        assertThat(used.lastResponse).isEqualTo(tracer.lastReceived);
    }

    @Test
    void smallResponsesKeepNoStreamOnAStalledMember() {
        tracer.newClientStreamTracer(ClientStreamTracer.StreamInfo.newBuilder().build(), new Metadata())
                .inboundWireSize(40);
        assertThat(abandons(5, 1)).isTrue();
    }

    @Test
    void aWriteWaitsForOneAnswerAndOnlyIfItHasTheTime() {
        used.lastResponse = ticksAgo(6);
        assertThat(monitor.needsProbe(used, ticksAgo(0), 20 * TICK)).isTrue();
        assertThat(monitor.needsProbe(used, ticksAgo(12), 20 * TICK)).isFalse();
        assertThat(monitor.needsProbe(used, ticksAgo(0), 2 * TICK)).isFalse();
    }

    private static final class UnusedChannel extends Channel {
        @Override
        public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
            throw new AssertionError("no probe is due");
        }

        @Override
        public String authority() {
            return "unused";
        }
    }
}
