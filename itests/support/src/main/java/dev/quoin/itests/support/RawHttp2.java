package dev.quoin.itests.support;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;

/** A client of HTTP/2 that does just what a test tells it: it pings as it likes and answers no pings of itself. */
public final class RawHttp2 implements AutoCloseable {

    public static final int SETTINGS = 4;
    public static final int PING = 6;
    public static final int GO_AWAY = 7;

    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int RESET = 3;
    private static final int WINDOW_UPDATE = 8;
    private static final int CONTINUATION = 9;
    private static final int INITIAL_WINDOW_SIZE = 4;
    private static final int FRAME_BYTES_MAX = 16_384;
    private static final int DEFAULT_WINDOW = 65_535;
    private static final int ACK = 1;
    private static final int END_STREAM = 1;
    private static final int END_HEADERS = 4;

    private static final byte[] PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

    private final Socket socket;
    private final DataInputStream in;
    private final OutputStream out;

    /** For each stream, and 0 for the connection: the window updates minus the bytes sent. */
    private final Map<Integer, Integer> credit = new HashMap<>();

    private final Set<Integer> ended = new HashSet<>();
    private final Set<Integer> withBody = new HashSet<>();
    private int initialWindow = DEFAULT_WINDOW;
    private int nextStream = 1;

    /** A frame as it came. */
    @SuppressWarnings("ArrayRecordComponent") // read once by the test that received it
    public record Frame(int type, int flags, byte[] payload) {

        /** The value of a setting, or -1. */
        public long setting(int id) {
            ByteBuffer settings = ByteBuffer.wrap(payload);
            while (settings.hasRemaining()) {
                int key = settings.getShort();
                long value = Integer.toUnsignedLong(settings.getInt());
                if (key == id) {
                    return value;
                }
            }
            return -1;
        }

        /** Of a GOAWAY. */
        public int errorCode() {
            return ByteBuffer.wrap(payload).getInt(4);
        }

        /** Of a GOAWAY. */
        public String debugData() {
            return new String(payload, 8, payload.length - 8, StandardCharsets.US_ASCII);
        }
    }

    public RawHttp2(int port, int readMillisMax) throws IOException {
        this(new Socket(InetAddress.getLoopbackAddress(), port), readMillisMax);
    }

    /** Connects to a member with {@code --auto-tls}, and trusts the certificate in its data directory. */
    public static RawHttp2 withTls(int port, Path data, int readMillisMax)
            throws IOException, GeneralSecurityException {
        return new RawHttp2(tlsSocket(port, data, "h2"), readMillisMax);
    }

    /** Returns a socket for {@link #withTls} that offers the given protocols, before its handshake. */
    public static SSLSocket tlsSocket(int port, Path data, String... protocols)
            throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        try (InputStream pem = Files.newInputStream(data.resolve("fixtures/client/cert.pem"))) {
            store.setCertificateEntry(
                    "member", CertificateFactory.getInstance("X.509").generateCertificate(pem));
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), port);
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setApplicationProtocols(protocols);
        socket.setSSLParameters(parameters);
        return socket;
    }

    private RawHttp2(Socket socket, int readMillisMax) throws IOException {
        this.socket = socket;
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(readMillisMax);
        in = new DataInputStream(socket.getInputStream());
        out = socket.getOutputStream();
        out.write(PREFACE);
        send(SETTINGS, 0, 0, new byte[0]);
    }

    /** Begins a Watch, so that a call is under way. */
    public void watch() throws IOException {
        call("Watch/Watch");
    }

    /** Begins a call such as {@code KV/Put}, with further headers as names and values. Returns its stream. */
    public int call(String method, String... headers) throws IOException {
        Stream<String> grpc = Stream.of("content-type", "application/grpc", "te", "trailers");
        return post(
                "/etcdserverpb." + method,
                Stream.concat(grpc, Stream.of(headers)).toArray(String[]::new));
    }

    /** Begins an HTTP request, and returns its stream. */
    public int post(String path, String... headers) throws IOException {
        ByteArrayOutputStream block = new ByteArrayOutputStream();
        encode(block, ":method", "POST", ":scheme", "http", ":path", path, ":authority", "localhost");
        encode(block, headers);
        byte[] bytes = block.toByteArray();
        int stream = nextStream;
        nextStream += 2;
        for (int at = 0; at < bytes.length; at += FRAME_BYTES_MAX) {
            int end = Math.min(bytes.length, at + FRAME_BYTES_MAX);
            send(
                    at == 0 ? HEADERS : CONTINUATION,
                    end == bytes.length ? END_HEADERS : 0,
                    stream,
                    Arrays.copyOfRange(bytes, at, end));
        }
        return stream;
    }

    /** Writes literals that are neither indexed nor compressed (RFC 7541, 5.1 and 6.2.2). */
    private static void encode(ByteArrayOutputStream block, String... namesAndValues) {
        for (int i = 0; i < namesAndValues.length; i++) {
            if (i % 2 == 0) {
                block.write(0);
            }
            int length = namesAndValues[i].length();
            if (length >= 127) {
                block.write(127);
                for (length -= 127; length >= 128; length >>= 7) {
                    block.write(length | 128);
                }
            }
            block.write(length);
            block.writeBytes(namesAndValues[i].getBytes(StandardCharsets.US_ASCII));
        }
    }

    /** Puts gRPC's prefix before a message. */
    public static byte[] message(byte[] encoded) {
        return ByteBuffer.allocate(5 + encoded.length)
                .put((byte) 0)
                .putInt(encoded.length)
                .put(encoded)
                .array();
    }

    /** How many bytes flow control allows on a stream. */
    public int window(int stream) {
        return Math.min(initialWindow + credit.getOrDefault(stream, 0), DEFAULT_WINDOW + credit.getOrDefault(0, 0));
    }

    /** Sends bytes unless the server has ended the stream. It blocks while the window is closed. */
    public void data(int stream, byte[] bytes, boolean last) throws IOException {
        for (int at = 0; at < bytes.length && !ended.contains(stream); ) {
            int count = Math.min(Math.min(bytes.length - at, FRAME_BYTES_MAX), window(stream));
            if (count <= 0) {
                var unused = read().orElseThrow(EOFException::new);
                continue;
            }
            send(
                    DATA,
                    last && at + count == bytes.length ? END_STREAM : 0,
                    stream,
                    Arrays.copyOfRange(bytes, at, at + count));
            credit.merge(stream, -count, Integer::sum);
            credit.merge(0, -count, Integer::sum);
            at += count;
        }
    }

    /** Lets the server send a gigabyte more on a stream, or with 0 on the connection. */
    public void openWindow(int stream) throws IOException {
        send(WINDOW_UPDATE, 0, stream, new byte[] {0x40, 0, 0, 0});
    }

    public void cancel(int stream) throws IOException {
        send(RESET, 0, stream, new byte[] {0, 0, 0, 8});
    }

    /** Waits for the end of a stream or of the connection. Returns whether a gRPC message came, which a failed call lacks. */
    public boolean answered(int stream) throws IOException {
        for (boolean open = true; open && !ended.contains(stream); ) {
            open = read().isPresent();
        }
        return withBody.contains(stream);
    }

    /** Whether a call is answered that has a header of this size. */
    public boolean servesHeader(String method, byte[] message, int bytes) throws IOException {
        try {
            int stream = call(method, "padding", "x".repeat(bytes));
            data(stream, message, true);
            return answered(stream);
        } catch (SocketException | SSLException closed) {
            return false;
        }
    }

    /** Whether the server answers so many pings in a row. */
    public boolean survivesPings(int count) throws IOException {
        try {
            for (int i = 0; i < count; i++) {
                roundTrip();
            }
            return true;
        } catch (EOFException | SocketException | SSLException closed) {
            return false;
        }
    }

    /** Returns when the server has read all that was sent. */
    public void roundTrip() throws IOException {
        ping();
        Frame answer;
        do {
            answer = await(PING).orElseThrow(EOFException::new);
        } while (answer.flags() != ACK);
    }

    public void ping() throws IOException {
        send(PING, 0, 0, new byte[8]);
    }

    public void acknowledge(Frame ping) throws IOException {
        send(PING, ACK, 0, ping.payload());
    }

    private void send(int type, int flags, int stream, byte[] payload) throws IOException {
        ByteBuffer frame = ByteBuffer.allocate(9 + payload.length);
        frame.putInt(payload.length << 8 | type)
                .put((byte) flags)
                .putInt(stream)
                .put(payload);
        out.write(frame.array());
    }

    /** The next frame; empty when the server has closed the connection. */
    public Optional<Frame> read() throws IOException {
        try {
            int head = in.readInt();
            int flags = in.readUnsignedByte();
            int stream = in.readInt();
            byte[] payload = new byte[head >>> 8];
            in.readFully(payload);
            Frame frame = new Frame(head & 0xff, flags, payload);
            track(frame, stream);
            return Optional.of(frame);
        } catch (SocketTimeoutException e) {
            throw e;
        } catch (EOFException | SocketException e) {
            return Optional.empty();
        }
    }

    private void track(Frame frame, int stream) throws IOException {
        if (frame.type == SETTINGS && frame.flags != ACK) {
            long window = frame.setting(INITIAL_WINDOW_SIZE);
            initialWindow = window < 0 ? initialWindow : (int) window;
            send(SETTINGS, ACK, 0, new byte[0]);
        } else if (frame.type == WINDOW_UPDATE) {
            credit.merge(stream, ByteBuffer.wrap(frame.payload).getInt(), Integer::sum);
        } else if (frame.type == DATA && frame.payload.length > 0 && frame.payload[0] == 0) {
            withBody.add(stream);
        }
        if (frame.type == RESET || (frame.type <= HEADERS && (frame.flags & END_STREAM) != 0)) {
            ended.add(stream);
        }
    }

    /** The next frame of a type; empty when the server has closed the connection before. */
    public Optional<Frame> await(int type) throws IOException {
        Optional<Frame> frame = read();
        while (frame.isPresent() && frame.get().type() != type) {
            frame = read();
        }
        return frame;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
