package dev.quoin.v3.gateway;

import dev.quoin.api.endpoint.WebSocket;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Sends each response, and an error, as one text message; then closes the socket. */
final class WebSocketOutput implements Output {

    private @Nullable WebSocket socket;
    private boolean withinMessage;

    /** Must be called before anything is written. */
    void attach(WebSocket upgraded) {
        socket = upgraded;
    }

    @Override
    public boolean write(byte[] piece, boolean last) {
        boolean first = !withinMessage;
        withinMessage = !last;
        return (first && last) ? socket().sendText(piece) : socket().sendTextFragment(piece, first, last);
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
        if (!withinMessage) {
            socket().sendText(json.getBytes(StandardCharsets.UTF_8));
        }
        socket().close();
    }

    private WebSocket socket() {
        return Objects.requireNonNull(socket);
    }
}
