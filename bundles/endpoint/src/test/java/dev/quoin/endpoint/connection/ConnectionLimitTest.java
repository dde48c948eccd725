package dev.quoin.endpoint.connection;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.metrics.Meters;
import dev.quoin.api.shares.MemoryShare;
import dev.quoin.os.OpenFileLimits;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongUnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConnectionLimitTest {

    private static final long LARGE_HEAP = 16L << 30;

    @ParameterizedTest
    @CsvSource({"600, 2", "1024, 2", "1024, 128", "4096, 128", "65536, 2"})
    void allConnectionsTogetherLeaveFilesForTwoStoresAndTheEventLoops(long total, int processors) {
        OpenFileLimits files = new OpenFileLimits(total, processors);
        for (int configured : new int[] {0, 1_000_000}) {
            ConnectionLimit.Kinds kinds = limits(configured, files);
            assertThat(total - fill(kinds.client()) - fill(kinds.peer()) - fill(kinds.metrics()))
                    .isGreaterThan(2L * files.storeFiles() + 2L * processors + (total < 4_096 ? 107 : 150));
        }
        assertThat(fill(limits(7, files).client())).isEqualTo(7);
    }

    /** The numbers of clients are those of release 1.1.0. */
    @ParameterizedTest
    @CsvSource({
        "256, 4, 106",
        "512, 4, 362",
        "600, 2, 450",
        "800, 16, 600",
        "1024, 4, 768",
        "1024, 48, 768",
        "2048, 64, 1536",
        "4096, 128, 3072",
        "65536, 128, 61440",
        "262144, 128, 258048"
    })
    void clientsGetAsManyConnectionsAsInEarlierReleases(long total, int processors, int clients) {
        assertThat(fill(limits(0, new OpenFileLimits(total, processors)).client()))
                .isGreaterThanOrEqualTo(clients);
    }

    @Test
    void eachKindUsesTheFreeDescriptorsButNotThoseReservedForAnother() {
        ConnectionLimit.Kinds kinds = limits(0, new OpenFileLimits(1_024, 4));
        assertThat(fill(kinds.metrics())).isEqualTo(529);
        assertThat(fill(kinds.peer())).isEqualTo(39);
        assertThat(fill(kinds.client())).isEqualTo(256);
        for (int i = 0; i < 529; i++) {
            kinds.metrics().release(false);
        }
        assertThat(fill(kinds.client())).isEqualTo(521);
        assertThat(fill(kinds.metrics())).isEqualTo(8);

        ConnectionLimit.Kinds roomy = limits(0, new OpenFileLimits(4_096, 4));
        assertThat(fill(roomy.metrics())).isEqualTo(1_024);
        assertThat(fill(roomy.peer())).isEqualTo(1_024);
    }

    /** The heap is that of a container of 512 MiB, in which release 1.1.0 took 3,608 connections of either type. */
    @Test
    void aPlainConnectionCountsHalfAsMuchAsOneWithTls() {
        ConnectionLimit clients = ConnectionLimit.of(
                        0,
                        MemoryShare.CONNECTIONS.bytesOf(3_608L << 16),
                        () -> 0,
                        new OpenFileLimits(65_536, 2),
                        () -> Meters.NONE)
                .client();
        assertThat(fill(clients, true)).isEqualTo(3_608);
        clients.release(true);
        assertThat(fill(clients, false)).isEqualTo(2);
    }

    /** The heap and its spare part are those of a container of 512 MiB. */
    @Test
    void connectionsBorrowTheHeapThatTheKeysDoNotNeed() {
        ConnectionLimit clients = ConnectionLimit.of(
                        0,
                        MemoryShare.CONNECTIONS.bytesOf(3_608L << 16),
                        () -> 53 << 20,
                        new OpenFileLimits(65_536, 2),
                        () -> Meters.NONE)
                .client();
        assertThat(fill(clients)).isEqualTo(11_738);
    }

    @Test
    void onlyBorrowersAreClosedAndOnlyAsManyAsTheKeysNeed() throws Exception {
        int plain = 12 << 10;
        AtomicLong spare = new AtomicLong(4L * plain);
        ConnectionLimit limit = ConnectionLimit.of(
                        0, 3L * plain, spare::get, new OpenFileLimits(65_536, 2), () -> Meters.NONE)
                .client();
        Listening listening = new Listening();
        limit.applyTo(listening, false);
        List<EmbeddedChannel> accepted =
                Stream.generate(EmbeddedChannel::new).limit(7).toList();
        accepted.forEach(listening::writeInbound);
        assertThat(accepted).noneMatch(ProbeConnections::includes);
        LongUnaryOperator openWithSpare = percent -> {
            spare.set(4L * plain * percent / 100);
            listening.advanceTimeBy(1, TimeUnit.SECONDS);
            listening.runScheduledPendingTasks();
            return accepted.stream().filter(Channel::isOpen).count();
        };
        assertThat(openWithSpare.applyAsLong(100)).isEqualTo(7);
        assertThat(openWithSpare.applyAsLong(85)).isEqualTo(7);
        assertThat(openWithSpare.applyAsLong(65)).isEqualTo(6);
        assertThat(openWithSpare.applyAsLong(0)).isEqualTo(3);
        assertThat(accepted.subList(0, 3)).allMatch(Channel::isOpen);
        assertThat(listening.runScheduledPendingTasks()).as("the next check").isNegative();
    }

    private static final class Listening extends EmbeddedChannel implements ServerChannel {}

    private static ConnectionLimit.Kinds limits(int configured, OpenFileLimits files) {
        return ConnectionLimit.of(configured, LARGE_HEAP, () -> 0, files, () -> Meters.NONE);
    }

    /** Returns how many further connections are admitted. */
    private static int fill(ConnectionLimit limit) {
        return fill(limit, false);
    }

    private static int fill(ConnectionLimit limit, boolean tls) {
        int admitted = 0;
        while (limit.acquire(tls)) {
            admitted++;
        }
        return admitted;
    }

    @Test
    void aConnectionBeyondTheLimitIsClosedWhileTheEventLoopsAreBusy() throws Exception {
        EventLoopGroup accepting = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        EventLoopGroup busy = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        busy.execute(released::join);
        ConnectionLimit limit = limits(1, new OpenFileLimits(256, 2)).client();
        ChannelFactory<ServerChannel> channels = () -> limit.applyTo(new NioServerSocketChannel(), false);
        try (Socket first = new Socket();
                Socket forProbes = new Socket();
                Socket second = new Socket()) {
            Channel listening = new ServerBootstrap()
                    .group(accepting, busy)
                    .channelFactory(channels)
                    .childHandler(new ChannelInboundHandlerAdapter())
                    .bind(InetAddress.getLoopbackAddress(), 0)
                    .sync()
                    .channel();
            first.connect(listening.localAddress());
            forProbes.connect(listening.localAddress());
            second.connect(listening.localAddress());
            second.setSoTimeout(30_000);
            assertThat(second.getInputStream().read()).isEqualTo(-1);
        } finally {
            released.complete(true);
            accepting.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();
            busy.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();
        }
    }
}
