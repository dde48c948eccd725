package dev.quoin.common.http;

import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The response to a request of {@link OutboundHttp}.
 *
 * @param headers a map that ignores the case of its keys
 * @param body a stream that throws {@link EOFException} if it ends before its {@code Content-Length}
 */
public record OutboundResponse(int status, Map<String, List<String>> headers, InputStream body) implements Closeable {

    static OutboundResponse withoutBody(int status) throws IOException {
        return new OutboundResponse(checked(status), Map.of(), InputStream.nullInputStream());
    }

    static OutboundResponse read(HttpURLConnection connection) throws IOException {
        int status = checked(connection.getResponseCode());
        Map<String, List<String>> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        connection.getHeaderFields().forEach((name, values) -> {
            if (name != null) {
                headers.put(name, values);
            }
        });
        InputStream body =
                status < HttpURLConnection.HTTP_BAD_REQUEST ? connection.getInputStream() : connection.getErrorStream();
        if (body == null || connection.getRequestMethod().equals("HEAD")) {
            return new OutboundResponse(status, headers, InputStream.nullInputStream());
        }
        return new OutboundResponse(status, headers, new CompleteBody(body, connection.getContentLengthLong()));
    }

    private static int checked(int status) throws IOException {
        if (status < 0) {
            throw new IOException("the server sent no HTTP response");
        }
        return status;
    }

    /** Returns the first value of a header, or an empty string. */
    public String header(String name) {
        return headers.getOrDefault(name, List.of("")).get(0);
    }

    /** Reads the whole body, and fails if it is longer than {@code bytesMax}. */
    public byte[] bytes(int bytesMax) throws IOException {
        byte[] bytes = body.readNBytes(bytesMax + 1);
        if (bytes.length > bytesMax) {
            throw new IOException("the response is larger than " + bytesMax + " bytes");
        }
        return bytes;
    }

    @Override
    public void close() throws IOException {
        body.close();
    }

    /** The JDK reports a broken connection as the normal end of the body. */
    private static final class CompleteBody extends InputStream {
        private final InputStream in;
        private long remaining;

        CompleteBody(InputStream in, long length) {
            this.in = in;
            this.remaining = length;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            int count = in.read(target, offset, length);
            if (count < 0 && remaining > 0) {
                throw new EOFException(
                        "the server closed the connection " + remaining + " bytes before the end of its response");
            }
            remaining -= Math.max(0, count);
            return count;
        }

        @Override
        public void close() throws IOException {
            in.close();
        }
    }
}
