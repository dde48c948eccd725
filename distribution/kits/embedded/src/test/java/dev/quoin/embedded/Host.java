package dev.quoin.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Ports;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/** The application around the members of a test: their directories, and what they have logged to SLF4J. */
final class Host extends Handler implements AutoCloseable {
    private final Logger logger = Logger.getLogger("dev.quoin");
    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final Path directory;

    Host(Path directory) {
        this.directory = directory;
        logger.addHandler(this);
    }

    static String freeUrl() {
        return "http://127.0.0.1:" + Ports.free();
    }

    static <T> T await(CompletableFuture<T> future) throws Exception {
        return future.get(Await.LIMIT.toSeconds(), TimeUnit.SECONDS);
    }

    static String value(EmbeddedMember member, String key) throws Exception {
        return await(member.client().get(key)).orElseThrow().getValue().toStringUtf8();
    }

    /** Uses a plain socket, because the JDK's HTTP clients start threads. */
    static double metric(EmbeddedMember member, String name) throws IOException {
        return get(member, "/metrics")
                .lines()
                .filter(line -> line.startsWith(name + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
                .findFirst()
                .orElseThrow();
    }

    static String get(EmbeddedMember member, String path) throws IOException {
        URI url = member.clientUrls().get(0);
        try (Socket socket = new Socket(url.getHost(), url.getPort())) {
            socket.getOutputStream()
                    .write(("GET " + path + " HTTP/1.0\r\nHost: 127.0.0.1\r\nConnection: close\r\n\r\n")
                            .getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    MemberBuilder member(String name) {
        return EmbeddedMember.builder()
                .name(name)
                .dataDirectory(directory.resolve(name))
                .temporaryDirectory(temporary())
                .clientUrls(freeUrl())
                .peerUrls(freeUrl())
                .client(client -> client.failoverTimeout(Await.LIMIT));
    }

    MemberBuilder smallMember(String name) {
        return member(name).features("cluster", "storage-memory", "api-v3");
    }

    Path temporary() {
        return directory.resolve("temporary files");
    }

    List<String> log() {
        return lines;
    }

    @Override
    public void publish(LogRecord line) {
        lines.add(line.getLevel() + " " + line.getLoggerName() + " " + line.getMessage());
    }

    @Override
    public void flush() {}

    @Override
    public void close() {
        logger.removeHandler(this);
    }
}
