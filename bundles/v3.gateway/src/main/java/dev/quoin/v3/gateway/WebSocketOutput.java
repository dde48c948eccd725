package dev.quoin.v3.gateway;

import dev.quoin.api.endpoint.WebSocket;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Sends each response, and an error, as one text message; then closes the socket. */
final class WebSocketOutput implements Output {

    private @Nullable WebSocket socket;
    private @Nullable ByteArrayOutputStream pieces;

    /** Must be called before anything is written. */
    void attach(WebSocket upgraded) {
        socket = upgraded;
    }

    @Override
    public boolean write(byte[] piece, boolean last) {
        if (last && pieces == null) {
            return socket().sendText(piece);
        }
        ByteArrayOutputStream message = pieces == null ? new ByteArrayOutputStream() : pieces;
        message.writeBytes(piece);
        pieces = last ? null : message;
        return !last || socket().sendText(message.toByteArray());
    }

    /** A message is sent whole, so its text is gathered in a buffer that grows by doubling. */
    @Override
    public int copies() {
        return 4;
    }

    @Override
    public void onWritable(Runnable task) {
        socket().onWritable(task);
    }

    @Override
    public void end() {
        socket().close();
    }

    @Override
    public void fail(int httpStatus, String json) {
        socket().sendText(json.getBytes(StandardCharsets.UTF_8));
        socket().close();
    }

    private WebSocket socket() {
        return Objects.requireNonNull(socket);
    }
}
