package dev.quoin.proxy.gateway;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.quoin.api.discovery.SrvRecord;
import dev.quoin.api.memory.Charge;
import dev.quoin.api.memory.MemoryBudget;
import dev.quoin.proxy.host.Network;
import dev.quoin.proxy.host.ProxyException;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.Promise;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Accepts connections and joins each to an endpoint. Both sides of a pair share one event loop. */
final class TcpGateway implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TcpGateway.class);
    private static final int CONNECT_MILLIS_MAX = 5_000;

    /** The channels and pipelines of a pair. */
    private static final int PAIR_BYTES = 4 << 10;
    /** As in etcd, for a retry delay of 0. */
    private static final long RETRY_MILLIS_DEFAULT = 300_000;

    private final Network network = new Network("gateway", Runtime.getRuntime().availableProcessors());
    private final List<SrvRecord> endpoints;
    private final EndpointPicker picker;
    private final long retryMillis;

    TcpGateway(List<SrvRecord> endpoints, long retryMillis) {
        this.endpoints = endpoints;
        this.retryMillis = retryMillis > 0 ? retryMillis : RETRY_MILLIS_DEFAULT;
        picker = new EndpointPicker(endpoints, new Random());
    }

    /** Returns the bound port. */
    @CanIgnoreReturnValue
    int listen(InetSocketAddress address) throws ProxyException, InterruptedException {
        ChannelFuture bound = new ServerBootstrap()
                .group(network.loops())
                .channel(NioServerSocketChannel.class)
                .childOption(ChannelOption.AUTO_READ, false)
                .childOption(ChannelOption.SO_KEEPALIVE, true)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel client) {
                        accept(client);
                    }
                })
                .bind(address)
                .await();
        if (!bound.isSuccess()) {
            throw new ProxyException("listen tcp " + NetUtil.toSocketAddressString(address) + ": bind: "
                    + String.valueOf(bound.cause().getMessage()).toLowerCase(Locale.ROOT));
        }
        network.track(bound.channel());
        var unused =
                network.loops().scheduleWithFixedDelay(this::probe, retryMillis, retryMillis, TimeUnit.MILLISECONDS);
        LOG.atInfo()
                .addKeyValue(
                        "endpoints", endpoints.stream().map(SrvRecord::address).toList())
                .log("ready to proxy client requests");
        return ((InetSocketAddress) bound.channel().localAddress()).getPort();
    }

    private void accept(Channel client) {
        network.track(client);
        Charge memory = MemoryBudget.PROCESS.account().open(Charge.Kind.LASTING);
        Network.whenDone(client.closeFuture(), memory::close);
        if (!memory.tryAdd(PAIR_BYTES)) {
            var unused = client.close();
        } else {
            connect(client, memory, new HashSet<>());
        }
    }

    private void connect(Channel client, Charge memory, Set<SrvRecord> tried) {
        SrvRecord endpoint = client.isOpen() ? picker.pick(tried) : null;
        if (endpoint == null) {
            var unused = client.close();
            return;
        }
        tried.add(endpoint);
        Promise<Channel> dialled =
                network.connect(client.eventLoop(), endpoint.host(), endpoint.port(), CONNECT_MILLIS_MAX);
        Network.whenDone(dialled, () -> {
            if (dialled.isSuccess()) {
                activate(endpoint);
                Pipe.join(client, dialled.getNow(), memory);
                return;
            }
            if (picker.deactivate(endpoint)) {
                LOG.atWarn()
                        .addKeyValue("address", endpoint.address())
                        .addKeyValue("interval", Duration.ofMillis(retryMillis))
                        .addKeyValue("error", dialled.cause().getMessage())
                        .log("deactivated endpoint");
            }
            connect(client, memory, tried);
        });
    }

    private void probe() {
        for (SrvRecord endpoint : picker.inactive()) {
            Promise<Channel> dialled =
                    network.connect(network.loops().next(), endpoint.host(), endpoint.port(), CONNECT_MILLIS_MAX);
            Network.whenDone(dialled, () -> {
                if (dialled.isSuccess()) {
                    activate(endpoint);
                    var unused = dialled.getNow().close();
                } else {
                    LOG.atWarn()
                            .addKeyValue("address", endpoint.address())
                            .addKeyValue("error", dialled.cause().getMessage())
                            .log("failed to activate endpoint (stay inactive for another interval)");
                }
            });
        }
    }

    private void activate(SrvRecord endpoint) {
        if (picker.activate(endpoint)) {
            LOG.atInfo().addKeyValue("address", endpoint.address()).log("activated");
        }
    }

    @Override
    public void close() {
        network.close();
    }
}
