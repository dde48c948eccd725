package dev.quoin.itests.support;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Scanner;

/**
 * Ports on loopback for the servers of a test, which nobody else takes before the server does.
 *
 * <p>They lie outside the range from which the kernel serves outgoing connections and listeners on port 0, and no port is
 * given twice. What keeps this JVM's ports apart from another's is a block of them that is claimed by listening on its first
 * port until the JVM ends; the JUnit extension that we publish cuts the same blocks.
 */
public final class Ports {

    private static final Path EPHEMERAL_RANGE = Path.of("/proc/sys/net/ipv4/ip_local_port_range");
    private static final int FIRST_EPHEMERAL_ELSEWHERE = 32768;
    private static final int LOWEST = 10_000;
    private static final int HIGHEST = 65_535;
    private static final int SETTING_MAX_BYTES = 64;
    private static final int BLOCK_PORTS = 64;

    /** The peer ports that the data directories of {@code ReleasedDataTest} name. */
    private static final List<Integer> OF_RELEASED_DATA = List.of(24201, 24211, 24221);

    private static final Ports OF_THIS_JVM =
            new Ports(ephemeralRange(), ProcessHandle.current().pid());

    private final int lowest;
    private final int blocks;

    /** What claims this JVM's blocks, the newest last; all stay open, for a server may still use an older block's ports. */
    private final List<ServerSocket> claims = new ArrayList<>();

    private long block;
    private int next = BLOCK_PORTS;

    Ports(String ephemeralRange, long seed) {
        Scanner bounds = new Scanner(ephemeralRange);
        int below = bounds.nextInt() - LOWEST;
        int firstAbove = bounds.nextInt() + 1;
        boolean useBelow = below >= HIGHEST - firstAbove;
        lowest = useBelow ? LOWEST : firstAbove;
        blocks = (useBelow ? below : HIGHEST + 1 - firstAbove) / BLOCK_PORTS;
        if (blocks == 0) {
            throw new IllegalStateException("no ports outside the ephemeral range " + ephemeralRange);
        }
        block = seed;
    }

    /** A port that nobody listens on and that no test but the caller uses. Any thread. */
    public static int free() {
        int port = OF_THIS_JVM.take();
        return OF_RELEASED_DATA.contains(port) ? free() : port;
    }

    /** The upper of two consecutive free ports: a listed member's client port is the one below its peer port. */
    public static int freeWithPortBelow() {
        int below = free();
        int port = free();
        return port == below + 1 ? port : freeWithPortBelow();
    }

    synchronized int take() {
        int size = blocks * BLOCK_PORTS;
        for (int tried = 0; tried < size; tried++) {
            if (next == BLOCK_PORTS) {
                claimNextBlock();
            }
            int port = claims.get(claims.size() - 1).getLocalPort() + next++;
            Optional<ServerSocket> probe = listen(port);
            if (probe.isPresent()) {
                close(probe.get());
                return port;
            }
        }
        throw new IllegalStateException("no free port among " + size + " from " + lowest);
    }

    private void claimNextBlock() {
        for (int tried = 0; tried < blocks; tried++) {
            Optional<ServerSocket> claim = listen(lowest + (int) (block++ % blocks) * BLOCK_PORTS);
            if (claim.isPresent()) {
                claims.add(claim.get());
                next = 1;
                return;
            }
        }
        throw new IllegalStateException("no free block of ports from " + lowest);
    }

    private static Optional<ServerSocket> listen(int port) {
        try {
            return Optional.of(new ServerSocket(port, 1, InetAddress.getLoopbackAddress()));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private static void close(ServerSocket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String ephemeralRange() {
        // By one read of many bytes: the kernel answers a setting's second read with the end.
        try (InputStream setting = Files.newInputStream(EPHEMERAL_RANGE)) {
            return new String(setting.readNBytes(SETTING_MAX_BYTES), StandardCharsets.US_ASCII);
        } catch (IOException e) {
            return FIRST_EPHEMERAL_ELSEWHERE + " " + HIGHEST;
        }
    }
}
