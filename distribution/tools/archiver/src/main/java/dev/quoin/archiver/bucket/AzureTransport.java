package dev.quoin.archiver.bucket;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.azure.core.http.HttpClient;
import com.azure.core.http.HttpHeader;
import com.azure.core.http.HttpHeaderName;
import com.azure.core.http.HttpHeaders;
import com.azure.core.http.HttpRequest;
import com.azure.core.http.HttpResponse;
import com.azure.core.util.BinaryData;
import dev.quoin.common.http.OutboundHttp;
import dev.quoin.common.http.OutboundResponse;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * Sends the Azure SDK's requests with {@link OutboundHttp}, in place of its default transport, which brings a second version of Netty.
 * Bodies are buffered: the SDK reads a blob in ranges of 4 MiB.
 */
final class AzureTransport implements HttpClient {
    private static final int RESPONSE_BYTES_MAX = 16 << 20;

    private final OutboundHttp http;

    AzureTransport(OutboundHttp http) {
        this.http = http;
    }

    @Override
    public Mono<HttpResponse> send(HttpRequest request) {
        return Mono.fromCallable(() -> exchange(request)).subscribeOn(Schedulers.boundedElastic());
    }

    private HttpResponse exchange(HttpRequest request) throws IOException {
        Map<String, List<String>> sent = new HashMap<>();
        for (HttpHeader header : request.getHeaders()) {
            sent.put(header.getName(), header.getValuesList());
        }
        BinaryData data = request.getBodyAsBinaryData();
        byte[] body = data == null ? new byte[0] : data.toBytes();
        try (OutboundResponse response = http.send(
                request.getHttpMethod().name(),
                request.getUrl().toString(),
                sent,
                new ByteArrayInputStream(body),
                body.length)) {
            HttpHeaders headers = new HttpHeaders().setAll(response.headers());
            return new Buffered(request, response.status(), headers, response.bytes(RESPONSE_BYTES_MAX));
        }
    }

    private static final class Buffered extends HttpResponse {
        private final int status;
        private final HttpHeaders headers;
        private final byte[] body;

        Buffered(HttpRequest request, int status, HttpHeaders headers, byte[] body) {
            super(request);
            this.status = status;
            this.headers = headers;
            this.body = body;
        }

        @Override
        public int getStatusCode() {
            return status;
        }

        @Override
        @SuppressWarnings("deprecation") // abstract in the SDK, so it must be implemented
        public String getHeaderValue(String name) {
            return headers.getValue(HttpHeaderName.fromString(name));
        }

        @Override
        public HttpHeaders getHeaders() {
            return headers;
        }

        @Override
        public Flux<ByteBuffer> getBody() {
            return getBodyAsByteArray().map(ByteBuffer::wrap).flux();
        }

        @Override
        public Mono<byte[]> getBodyAsByteArray() {
            return body.length == 0 ? Mono.empty() : Mono.just(body);
        }

        @Override
        public Mono<String> getBodyAsString() {
            return getBodyAsString(UTF_8);
        }

        @Override
        public Mono<String> getBodyAsString(Charset charset) {
            return getBodyAsByteArray().map(bytes -> new String(bytes, charset));
        }
    }
}
