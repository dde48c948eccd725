package dev.quoin.itests.support;

import java.io.Closeable;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Stands before one member's peer port and forwards what the others' links let through. */
final class PeerProxy implements Closeable {

    private static final int BACKLOG = 1_024;
    private static final long POLL_MILLIS = 20;

    private final String member;
    private final int port;
    private final int target;
    private final Links links;
    private final SocketOwners owners;
    private final Set<Closeable> open = ConcurrentHashMap.newKeySet();
    private ServerSocket front;
    private volatile boolean closed;

    /**
     * Begins to listen.
     *
     * @param port where the other members dial
     * @param target where the member listens
     */
    PeerProxy(String member, int port, int target, Links links, SocketOwners owners) throws IOException {
        this.member = member;
        this.port = port;
        this.target = target;
        this.links = links;
        this.owners = owners;
        front = listen(port);
    }

    private static ServerSocket listen(int port) throws IOException {
        ServerSocket listener = new ServerSocket();
        listener.setReuseAddress(true);
        listener.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), BACKLOG);
        return listener;
    }

    /** Serves until it is closed. */
    synchronized PeerProxy start() {
        ServerSocket listener = front;
        daemon("accept", () -> accept(listener));
        return this;
    }

    private void accept(ServerSocket listener) {
        while (!listener.isClosed()) {
            try {
                Socket dialed = listener.accept();
                daemon("dial", () -> forward(dialed));
            } catch (IOException e) {
                // Closed, or out of descriptors, which the test will notice.
            }
        }
        while (!closed && !reopen()) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS));
        }
    }

    /** Listens again if the member does. */
    private synchronized boolean reopen() {
        try {
            if (!closed) {
                new Socket(InetAddress.getLoopbackAddress(), target).close();
                front = listen(port);
                start();
            }
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private synchronized void stopListening() {
        closeQuietly(front);
    }

    private void forward(Socket dialed) {
        Optional<String> dialer = owners.of(dialed.getPort(), dialed.getLocalPort());
        if (dialer.isEmpty()) {
            closeQuietly(dialed);
            return;
        }
        Socket onward = new Socket();
        Closeable both = () -> {
            closeQuietly(dialed);
            closeQuietly(onward);
        };
        if (!links.admit(dialer.get(), member, both)) {
            closeQuietly(both);
            return;
        }
        open.add(both);
        try {
            Link inbound = links.link(dialer.get(), member);
            Link outbound = links.link(member, dialer.get());
            SocketPump.awaitHandshake(inbound, outbound);
            onward.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), target));
            dialed.setTcpNoDelay(true);
            onward.setTcpNoDelay(true);
            Thread back = daemon("back", () -> pump(onward, dialed, outbound, both));
            pump(dialed, onward, inbound, both);
            back.join();
        } catch (ConnectException e) {
            if (links.forwardsRefusals()) {
                stopListening();
            }
        } catch (IOException | InterruptedException e) {
            // The connection was closed meanwhile.
        } finally {
            closeQuietly(both);
            open.remove(both);
            links.dismiss(dialer.get(), member, both);
        }
    }

    private static void pump(Socket from, Socket to, Link link, Closeable both) {
        try {
            new SocketPump(from, to, link).run();
            link.awaitRelease();
            to.shutdownOutput();
        } catch (IOException | InterruptedException e) {
            closeQuietly(both);
        }
    }

    /** The threads of connections that are held go with the JVM. */
    private Thread daemon(String what, Runnable work) {
        Thread thread = new Thread(work, "proxy-" + member + "-" + what);
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    static void closeQuietly(Closeable connection) {
        try {
            connection.close();
        } catch (IOException e) {
            // It is gone either way.
        }
    }

    @Override
    public void close() {
        closed = true;
        stopListening();
        open.forEach(PeerProxy::closeQuietly);
    }
}
