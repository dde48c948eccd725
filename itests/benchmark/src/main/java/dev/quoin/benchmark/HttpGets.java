package dev.quoin.benchmark;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/** GET requests for one path, one at a time on each of several kept-alive connections. */
record HttpGets(String name, String path, int connections, long count) implements Operation {
    private static final String LENGTH = "content-length:";

    @Override
    public Figures run(ServerProcess server) throws IOException, InterruptedException {
        Histogram latencies = new ConcurrentHistogram(TimeUnit.MINUTES.toNanos(2), 3);
        AtomicLong left = new AtomicLong(count);
        Callable<Boolean> client = () -> repeat(server.port(), left, latencies);
        ExecutorService threads = Executors.newFixedThreadPool(connections);
        double cpuBefore = server.cpuSeconds();
        long begun = System.nanoTime();
        try {
            for (Future<Boolean> done : threads.invokeAll(Collections.nCopies(connections, client))) {
                done.get();
            }
        } catch (ExecutionException e) {
            throw new IOException(name + " failed", e);
        } finally {
            threads.shutdown();
        }
        return Figures.of(count, (System.nanoTime() - begun) / 1e9, server.cpuSeconds() - cpuBefore, latencies);
    }

    private boolean repeat(int port, AtomicLong left, Histogram latencies) throws IOException {
        byte[] request = ("GET " + path + " HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n").getBytes(ISO_8859_1);
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setTcpNoDelay(true);
            BufferedReader in = new BufferedReader(new InputStreamReader(socket.getInputStream(), ISO_8859_1));
            while (left.getAndDecrement() > 0) {
                long sent = System.nanoTime();
                socket.getOutputStream().write(request);
                readResponse(in);
                latencies.recordValue(System.nanoTime() - sent);
            }
        }
        return true;
    }

    private static void readResponse(BufferedReader in) throws IOException {
        String status = String.valueOf(in.readLine());
        long length = -1;
        for (String header = in.readLine(); header != null && !header.isEmpty(); header = in.readLine()) {
            if (header.regionMatches(true, 0, LENGTH, 0, LENGTH.length())) {
                length = Long.parseLong(header.substring(LENGTH.length()).strip());
            }
        }
        if (!status.startsWith("HTTP/1.1 200") || length < 0 || in.skip(length) != length) {
            throw new IOException("unexpected response: " + status + ", length " + length);
        }
    }
}
