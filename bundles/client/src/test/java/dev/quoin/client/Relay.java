package dev.quoin.client;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** A TCP relay on loopback whose connections a test can drop. */
final class Relay implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private volatile boolean cut;

    Relay(int target) throws IOException {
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
                return cut ? 0 : from.getInputStream().transferTo(to.getOutputStream());
            }
        });
    }

    String url() {
        return "http://127.0.0.1:" + listener.getLocalPort();
    }

    void cut() throws IOException {
        cut = true;
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    void restore() {
        cut = false;
    }

    @Override
    public void close() throws IOException {
        listener.close();
        cut();
        threads.shutdown();
    }
}
