package dev.quoin.archiver.bucket;

import com.google.api.client.http.HttpTransport;
import com.google.api.client.http.LowLevelHttpRequest;
import com.google.api.client.http.LowLevelHttpResponse;
import com.google.common.base.Strings;
import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import dev.quoin.common.http.OutboundHttp;
import dev.quoin.common.http.OutboundResponse;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Sends the requests of Google's SDK with {@link OutboundHttp}. */
final class GoogleTransport extends HttpTransport {
    private final OutboundHttp http;

    GoogleTransport(OutboundHttp http) {
        this.http = http;
    }

    @Override
    protected LowLevelHttpRequest buildRequest(String method, String url) {
        return new LowLevelHttpRequest() {
            private final Map<String, List<String>> headers = new HashMap<>();

            @Override
            public void addHeader(String name, @Nullable String value) {
                if (value != null) {
                    headers.computeIfAbsent(name, absent -> new ArrayList<>()).add(value);
                }
            }

            @Override
            @SuppressWarnings("deprecation") // the SDK passes the body only as its deprecated StreamingContent
            public LowLevelHttpResponse execute() throws IOException {
                ByteString.Output body = ByteString.newOutput();
                if (getStreamingContent() != null) {
                    addHeader("Content-Type", getContentType());
                    addHeader("Content-Encoding", getContentEncoding());
                    getStreamingContent().writeTo(body);
                }
                return new Response(
                        http.send(method, url, headers, body.toByteString().newInput(), body.size()));
            }
        };
    }

    private static final class Response extends LowLevelHttpResponse {
        private final OutboundResponse response;
        private final List<String> names;

        Response(OutboundResponse response) {
            this.response = response;
            this.names = List.copyOf(response.headers().keySet());
        }

        @Override
        public InputStream getContent() {
            return response.body();
        }

        @Override
        public @Nullable String getContentEncoding() {
            return Strings.emptyToNull(response.header("Content-Encoding"));
        }

        @Override
        public long getContentLength() {
            return Objects.requireNonNullElse(Longs.tryParse(response.header("Content-Length")), -1L);
        }

        @Override
        public @Nullable String getContentType() {
            return Strings.emptyToNull(response.header("Content-Type"));
        }

        @Override
        public String getStatusLine() {
            return "HTTP/1.1 " + response.status();
        }

        @Override
        public int getStatusCode() {
            return response.status();
        }

        @Override
        public String getReasonPhrase() {
            return "";
        }

        @Override
        public int getHeaderCount() {
            return names.size();
        }

        @Override
        public String getHeaderName(int index) {
            return names.get(index);
        }

        @Override
        public String getHeaderValue(int index) {
            return response.header(names.get(index));
        }

        @Override
        public void disconnect() throws IOException {
            response.close();
        }
    }
}
