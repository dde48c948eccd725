package dev.quoin.itests.support;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** A name server on loopback that knows the SRV records it was given, and answers NXDOMAIN to everything else. */
public final class DnsServer implements AutoCloseable {
    private static final int HEADER_BYTES = 12;
    private static final int SRV = 33;
    private static final int NAME_OF_THE_QUESTION = 0xc00c;

    private final DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress());
    private final Map<String, List<byte[]>> records = new ConcurrentHashMap<>();

    public DnsServer() throws IOException {
        Thread thread = new Thread(this::serve, "test-dns");
        thread.setDaemon(true);
        thread.start();
    }

    public InetSocketAddress address() {
        return (InetSocketAddress) socket.getLocalSocketAddress();
    }

    /** Names have no final dot. */
    public void add(String name, int priority, int weight, int port, String target) {
        ByteBuffer data = ByteBuffer.allocate(8 + target.length());
        data.putShort((short) priority).putShort((short) weight).putShort((short) port);
        for (String label : target.split("\\.", -1)) {
            data.put((byte) label.length()).put(label.getBytes(US_ASCII));
        }
        records.computeIfAbsent(name + ".", key -> new CopyOnWriteArrayList<>()).add(data.array());
    }

    private void serve() {
        try {
            while (true) {
                DatagramPacket query = new DatagramPacket(new byte[1500], 1500);
                socket.receive(query);
                byte[] answer = answer(query.getData());
                socket.send(new DatagramPacket(answer, answer.length, query.getSocketAddress()));
            }
        } catch (IOException closed) {
            socket.close();
        }
    }

    private byte[] answer(byte[] query) {
        StringBuilder name = new StringBuilder();
        int at = HEADER_BYTES;
        for (; query[at] != 0; at += query[at] + 1) {
            name.append(new String(query, at + 1, query[at], US_ASCII)).append('.');
        }
        List<byte[]> found = records.getOrDefault(name.toString(), List.of());
        ByteBuffer answer = ByteBuffer.allocate(1500);
        answer.put(query, 0, 2);
        answer.putShort((short) (found.isEmpty() ? 0x8583 : 0x8580))
                .putShort((short) 1)
                .putShort((short) found.size())
                .putInt(0);
        answer.put(query, HEADER_BYTES, at + 5 - HEADER_BYTES);
        for (byte[] data : found) {
            answer.putShort((short) NAME_OF_THE_QUESTION)
                    .putShort((short) SRV)
                    .putShort((short) 1)
                    .putInt(60);
            answer.putShort((short) data.length).put(data);
        }
        return Arrays.copyOf(answer.array(), answer.position());
    }

    @Override
    public void close() {
        socket.close();
    }
}
