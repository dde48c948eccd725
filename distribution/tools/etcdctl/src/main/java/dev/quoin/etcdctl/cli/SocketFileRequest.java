package dev.quoin.etcdctl.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.Socket;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SocketChannel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/**
 * One request over a Unix socket, which the JDK's HTTP clients cannot dial. As in etcd, the URL's host is the file. It speaks
 * HTTP/1.0, where the body of a response ends with the connection.
 */
final class SocketFileRequest {
    private static final Pattern URL = Pattern.compile("(?i)unix(s?)://([^/]+)(/.*)");
    private static final Pattern RESPONSE = Pattern.compile("(?s)HTTP/1\\.\\d (\\d{3})(.*?)\r\n\r\n(.*)");

    private SocketFileRequest() {}

    static Http.Response send(Http client, String method, String url, String contentType, String body)
            throws IOException {
        Matcher parts = URL.matcher(url);
        if (!parts.matches()) {
            throw new IOException("expected unix://NAME, with the socket NAME in the working directory");
        }
        String file = parts.group(2);
        String request = method + " " + parts.group(3) + " HTTP/1.0\r\nHost: " + file + "\r\n"
                + (contentType.isEmpty() ? "" : "Content-Type: " + contentType + "\r\n")
                + (client.credentials().isEmpty() ? "" : "Authorization: " + client.authorization() + "\r\n")
                + "Content-Length: " + Utf8.bytes(body).size() + "\r\n\r\n" + body;
        try (SocketChannel channel = connect(file);
                Socket plain = new ChannelSocket(channel)) {
            Socket socket = parts.group(1).isEmpty() ? plain : secured(plain, client, file);
            if (!client.timeout().isZero()) {
                CompletableFuture.delayedExecutor(client.timeout().toNanos(), TimeUnit.NANOSECONDS)
                        .execute(() -> abort(channel));
            }
            Utf8.bytes(request).writeTo(socket.getOutputStream());
            return parse(new String(socket.getInputStream().readAllBytes(), UTF_8));
        } catch (IOException e) {
            // TLS wraps the failure.
            boolean aborted = e instanceof ClosedChannelException || e.getCause() instanceof ClosedChannelException;
            throw aborted ? new IOException("i/o timeout", e) : e;
        }
    }

    private static SocketChannel connect(String file) throws ConnectException {
        try {
            return SocketChannel.open(UnixDomainSocketAddress.of(file));
        } catch (IOException e) {
            throw new ConnectException(e.getMessage());
        }
    }

    /** A blocking channel has no time-out. */
    private static void abort(SocketChannel channel) {
        try {
            channel.close();
        } catch (IOException e) {
            // It is closed all the same.
        }
    }

    /** etcd's sockets are called host:port, and their certificates name that host. */
    private static Socket secured(Socket plain, Http client, String file) throws IOException {
        SSLSocket socket = (SSLSocket)
                client.sslContext().getSocketFactory().createSocket(plain, file.replaceFirst(":.*", ""), 0, false);
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        socket.setSSLParameters(parameters);
        return socket;
    }

    private static Http.Response parse(String text) throws IOException {
        Matcher parts = RESPONSE.matcher(text);
        if (!parts.matches()) {
            throw new IOException(text.isEmpty() ? "EOF" : "malformed HTTP response");
        }
        String index = header(parts.group(2), "X-Etcd-Index");
        return new Http.Response(
                Integer.parseInt(parts.group(1)),
                parts.group(3),
                index != null && index.matches("\\d{1,18}") ? Long.parseLong(index) : 0,
                header(parts.group(2), "Location"));
    }

    private static @Nullable String header(String head, String name) {
        Matcher line = Pattern.compile("(?im)^" + name + ":(.*)").matcher(head);
        return line.find() ? line.group(1).strip() : null;
    }

    /** The JDK lays TLS only over a {@link Socket}, and a Unix socket's channel has none. */
    private static final class ChannelSocket extends Socket {
        private final SocketChannel channel;

        ChannelSocket(SocketChannel channel) {
            this.channel = channel;
        }

        @Override
        public boolean isConnected() {
            return true;
        }

        @Override
        public InputStream getInputStream() {
            return Channels.newInputStream(channel);
        }

        @Override
        public OutputStream getOutputStream() {
            return Channels.newOutputStream(channel);
        }
    }
}
