package dev.quoin.compat.v2;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** One HTTP request on a connection of its own, sent byte for byte as given. */
final class Call implements AutoCloseable {

    private static final int PATIENCE_MILLIS = 60_000;

    final int status;
    /** By lower-case name. */
    final Map<String, String> headers = new TreeMap<>();

    private final Socket socket;
    private final InputStream in;
    private final ByteArrayOutputStream pending = new ByteArrayOutputStream();
    private boolean ended;

    /** Sends a request and reads the head of the response. A body that begins with a brace or {@code json:} is JSON. */
    Call(int port, String credentials, String method, String target, String body) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(PATIENCE_MILLIS);
        boolean json = body.startsWith("{") || body.startsWith("json:");
        String content = body.startsWith("json:") ? body.substring("json:".length()) : body;
        String request = method + " " + target + " HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\n"
                + (credentials.isEmpty()
                        ? ""
                        : "Authorization: Basic " + Base64.getEncoder().encodeToString(utf8(credentials)) + "\r\n")
                + "Content-Type: application/" + (json ? "json" : "x-www-form-urlencoded") + "\r\n"
                + "Content-Length: " + utf8(content).length + "\r\n\r\n" + content;
        socket.getOutputStream().write(utf8(request));
        in = new BufferedInputStream(socket.getInputStream());
        status = Integer.parseInt(line().split(" ", -1)[1]);
        for (String line = line(); !line.isEmpty(); line = line()) {
            int colon = line.indexOf(':');
            headers.put(
                    line.substring(0, colon).toLowerCase(Locale.ROOT),
                    line.substring(colon + 1).strip());
        }
        ended = method.equals("HEAD") || status == 204;
    }

    long index() {
        return Long.parseLong(headers.getOrDefault("x-etcd-index", "0"));
    }

    /** The rest of the body. */
    String body() throws IOException {
        while (!ended) {
            fill();
        }
        String rest = pending.toString(StandardCharsets.UTF_8);
        pending.reset();
        return rest;
    }

    /** The next line of the body; empty at its end. */
    String nextLine() throws IOException {
        while (!ended && !pending.toString(StandardCharsets.ISO_8859_1).contains("\n")) {
            fill();
        }
        byte[] all = pending.toByteArray();
        int length = pending.toString(StandardCharsets.ISO_8859_1).indexOf('\n') + 1;
        pending.reset();
        pending.write(all, length, all.length - length);
        return new String(all, 0, length, StandardCharsets.UTF_8);
    }

    private void fill() throws IOException {
        if (!headers.containsKey("transfer-encoding")) {
            pending.write(in.readNBytes(Integer.parseInt(headers.getOrDefault("content-length", "0"))));
            ended = true;
            return;
        }
        int size = Integer.parseInt(line(), 16);
        pending.write(in.readNBytes(size));
        line();
        ended = size == 0;
    }

    private String line() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int c = in.read(); c != '\n'; c = in.read()) {
            if (c < 0) {
                throw new EOFException("the connection was closed within a response");
            }
            line.append((char) c);
        }
        return line.toString().strip();
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
