package dev.quoin.proxy.http;

import dev.quoin.proxy.host.Network;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import java.io.IOException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One request and its response on a connection. Its public methods may be called from any thread. */
public final class Exchange {
    private final EventLoop loop;
    private final FullHttpRequest request;
    private final HttpBackends.Receiver receiver;
    private final long readMillis;
    private final Consumer<Channel> pool;
    private @Nullable Channel channel;
    private @Nullable Future<?> readTimeout;
    private boolean reusable;
    private boolean informational;
    private boolean done;

    Exchange(
            EventLoop loop,
            FullHttpRequest request,
            HttpBackends.Receiver receiver,
            long readMillis,
            Consumer<Channel> pool) {
        this.loop = loop;
        this.request = request;
        this.receiver = receiver;
        this.readMillis = readMillis;
        this.pool = pool;
    }

    /** Closes the connection, unless the response is complete. */
    public void cancel() {
        onLoop(() -> finish(false));
    }

    /** Stops or resumes reading the response. */
    public void setReading(boolean reading) {
        onLoop(() -> {
            if (!done && channel != null) {
                channel.config().setAutoRead(reading);
                restartTimer();
            }
        });
    }

    private void onLoop(Runnable task) {
        if (loop.inEventLoop()) {
            task.run();
        } else if (!loop.isShuttingDown()) {
            loop.execute(task);
        }
    }

    void start(Channel connection) {
        if (done) {
            pool.accept(connection);
            return;
        }
        channel = connection;
        connection.pipeline().get(Slot.class).exchange = this;
        restartTimer();
        ChannelFuture written = connection.writeAndFlush(request);
        Network.whenDone(written, () -> {
            if (!written.isSuccess()) {
                fail(written.cause());
            }
        });
    }

    private void read(HttpObject part) {
        if (part.decoderResult().isFailure()) {
            fail(part.decoderResult().cause());
            return;
        }
        restartTimer();
        if (part instanceof HttpResponse head) {
            informational = head.status().codeClass() == HttpStatusClass.INFORMATIONAL;
            reusable = HttpUtil.isKeepAlive(head);
            if (!informational) {
                receiver.head(head, this);
            }
        }
        if (part instanceof HttpContent content && !informational && !done) {
            if (content.content().isReadable()) {
                receiver.body(ByteBufUtil.getBytes(content.content()));
            }
            if (part instanceof LastHttpContent && !done) {
                finish(reusable);
                receiver.end();
            }
        }
    }

    private void restartTimer() {
        if (readTimeout != null) {
            readTimeout.cancel(false);
        }
        if (readMillis > 0 && !done && channel != null && channel.config().isAutoRead()) {
            readTimeout = loop.schedule(() -> fail(new IOException("i/o timeout")), readMillis, TimeUnit.MILLISECONDS);
        }
    }

    void fail(Throwable cause) {
        if (!done) {
            finish(false);
            receiver.failed(cause, channel != null);
        }
    }

    private void finish(boolean reuse) {
        if (done) {
            return;
        }
        done = true;
        restartTimer();
        if (channel == null) {
            return;
        }
        Slot slot = channel.pipeline().get(Slot.class);
        if (slot != null) {
            slot.exchange = null;
        }
        if (reuse) {
            pool.accept(channel);
        } else {
            var unused = channel.close();
        }
    }

    /** Hands a connection's events to its current exchange. */
    static final class Slot extends SimpleChannelInboundHandler<HttpObject> {
        private @Nullable Exchange exchange;

        Slot() {
            // Without the type, Netty would find it out and keep this class in a thread that outlives the bundle.
            super(HttpObject.class);
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, HttpObject part) {
            if (exchange == null) {
                var unused = context.close();
            } else {
                exchange.read(part);
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            exceptionCaught(context, new IOException("the member closed the connection"));
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            if (exchange != null) {
                exchange.fail(cause);
            }
            var unused = context.close();
        }
    }
}
