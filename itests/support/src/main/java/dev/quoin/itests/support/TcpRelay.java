package dev.quoin.itests.support;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Stands on loopback in front of a server, and makes it look dead or hung. */
public final class TcpRelay implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private volatile CountDownLatch flowing = new CountDownLatch(0);
    private volatile boolean cut;

    public TcpRelay(int target) throws IOException {
        var unused = threads.submit(() -> {
            while (true) {
                Socket front = listener.accept();
                Socket back = new Socket(InetAddress.getLoopbackAddress(), target);
                sockets.addAll(List.of(front, back));
                copy(front, back);
                copy(back, front);
            }
        });
    }

    private void copy(Socket from, Socket to) {
        var unused = threads.submit(() -> {
            try (from;
                    to) {
                to.setTcpNoDelay(true);
                byte[] buffer = new byte[64 << 10];
                for (int count = 0;
                        count >= 0 && !cut;
                        count = from.getInputStream().read(buffer)) {
                    flowing.await();
                    to.getOutputStream().write(buffer, 0, count);
                }
                return true;
            }
        });
    }

    public String url() {
        return "http://127.0.0.1:" + listener.getLocalPort();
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
        flowing = new CountDownLatch(1);
    }

    public void restore() {
        cut = false;
        flowing.countDown();
    }

    @Override
    public void close() throws IOException {
        listener.close();
        cut();
        flowing.countDown();
        threads.shutdown();
    }
}
