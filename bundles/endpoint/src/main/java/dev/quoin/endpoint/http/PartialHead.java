package dev.quoin.endpoint.http;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.DefaultHttpHeadersFactory;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpHeadersFactory;
import io.netty.handler.codec.http.TooLongHttpHeaderException;

/** Counts what the HTTP/1.1 decoder holds of a head that is not complete: its bytes, and an entry for each header. */
final class PartialHead implements HttpHeadersFactory {
    static final int HEADER_BYTES = 128;

    /** Without this limit, a head within the byte limit could have 250,000 headers and take 30 MB. */
    private static final int HEADERS_MAX = 1_000;

    private long bytes;

    /** The heap that the head takes so far. */
    long bytes() {
        return bytes;
    }

    /** Counts bytes that are about to be decoded. The decoder's buffers grow by doubling. */
    void received(int more) {
        bytes += 2L * more;
    }

    void completed() {
        bytes = 0;
    }

    @Override
    public HttpHeaders newHeaders() {
        DefaultHttpHeadersFactory checks = DefaultHttpHeadersFactory.headersFactory();
        return new DefaultHttpHeaders(checks.getNameValidator(), checks.getValueValidator()) {
            private int count;

            @Override
            public HttpHeaders add(CharSequence name, Object value) {
                if (++count > HEADERS_MAX) {
                    throw new TooLongHttpHeaderException("more than " + HEADERS_MAX + " headers");
                }
                bytes += HEADER_BYTES;
                return super.add(name, value);
            }
        };
    }

    @Override
    public HttpHeaders newEmptyHeaders() {
        return newHeaders();
    }
}
