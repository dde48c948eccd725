package dev.quoin.v3.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.api.endpoint.HttpResponder.HttpBody;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** An HTTP response: one JSON value, or one line for each message of a stream. */
final class HttpOutput implements Output {

    static final String JSON = "application/json";

    private static final Map<String, String> HEADERS =
            Map.of("Content-Type", JSON, "Grpc-Metadata-Content-Type", "application/grpc");

    /** By default nginx holds back a response until its buffer is full, unless the response tells it not to. */
    private static final Map<String, String> STREAM_HEADERS =
            Map.of("Content-Type", JSON, "Grpc-Metadata-Content-Type", "application/grpc", "X-Accel-Buffering", "no");

    private final HttpResponder responder;
    private final boolean lines;
    private @Nullable HttpBody body;
    private boolean responded;
    private boolean withinValue;

    HttpOutput(HttpResponder responder, boolean lines) {
        this.responder = responder;
        this.lines = lines;
    }

    @Override
    public boolean write(byte[] piece, boolean last) {
        withinValue = !last;
        if (body == null && last && !lines) {
            responded = true;
            responder.respond(200, HEADERS, piece);
            return true;
        }
        if (body == null) {
            body = responder.stream(200, lines ? STREAM_HEADERS : HEADERS);
        }
        if (!last || !lines) {
            return body.write(piece);
        }
        // In one chunk: some clients parse each chunk as a whole message.
        byte[] line = Arrays.copyOf(piece, piece.length + 1);
        line[piece.length] = '\n';
        return body.write(line);
    }

    @Override
    public void onWritable(Runnable task) {
        Objects.requireNonNull(body).onWritable(task);
    }

    @Override
    public void end() {
        if (body != null) {
            body.end();
        } else if (!responded) {
            responder.respond(200, Map.of("Content-Type", JSON), new byte[0]);
        }
    }

    @Override
    public void fail(int httpStatus, String json) {
        if (body == null) {
            if (!responded) {
                responder.respond(httpStatus, JSON, json);
            }
        } else if (withinValue || !lines) {
            responder.abort();
        } else {
            body.write((json + "\n").getBytes(UTF_8));
            body.end();
        }
    }
}
