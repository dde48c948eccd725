package dev.quoin.itests.support;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.IntSupplier;

/** Stands on loopback in front of a server, and makes it look distant, dead or hung. */
public final class TcpRelay implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 1_024, InetAddress.getLoopbackAddress());
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Link toServer = new Link();
    private final Link toClient = new Link();
    private volatile boolean cut;

    public TcpRelay(int target) throws IOException {
        this(() -> target);
    }

    /** Creates a load balancer, which asks for the port of each new connection. */
    public TcpRelay(IntSupplier targets) throws IOException {
        var unused = threads.submit(() -> {
            while (true) {
                Socket front = listener.accept();
                try {
                    Socket back = new Socket(InetAddress.getLoopbackAddress(), targets.getAsInt());
                    sockets.addAll(List.of(front, back));
                    copy(front, back, toServer);
                    copy(back, front, toClient);
                } catch (IOException serverIsDown) {
                    front.close();
                }
            }
        });
    }

    private void copy(Socket from, Socket to, Link link) {
        var unused = threads.submit(() -> {
            try (from;
                    to) {
                to.setTcpNoDelay(true);
                SocketPump.awaitHandshake(toServer, toClient);
                if (!cut) {
                    new SocketPump(from, to, link).run();
                }
                return true;
            }
        });
    }

    public int port() {
        return listener.getLocalPort();
    }

    public String url() {
        return "http://127.0.0.1:" + port();
    }

    /** Sets the round-trip time. A new connection takes one round trip more. */
    public void roundTrip(Duration time) {
        toServer.latency(time.dividedBy(2));
        toClient.latency(time.dividedBy(2));
    }

    /** Limits the bandwidth that all connections share in each direction; 0 means no limit. */
    public void bandwidth(long bitsPerSecond) {
        toServer.bandwidth(bitsPerSecond);
        toClient.bandwidth(bitsPerSecond);
    }

    /** Drops all connections, and new ones until {@link #restore}. */
    public void cut() throws IOException {
        cut = true;
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    /** Keeps connections open but passes nothing on until {@link #restore}. */
    public void hang() {
        hold(true);
    }

    /** Passes requests on, but no replies until {@link #restore}. A {@link #cut} in between loses them. */
    public void holdReplies() {
        toClient.hold(true);
    }

    public void restore() {
        cut = false;
        hold(false);
    }

    private void hold(boolean held) {
        toServer.hold(held);
        toClient.hold(held);
    }

    @Override
    public void close() throws IOException {
        listener.close();
        cut();
        hold(false);
        threads.shutdown();
    }
}
