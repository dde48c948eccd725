package dev.quoin.archiver.bucket;

import dev.quoin.common.http.OutboundHttp;
import dev.quoin.common.http.OutboundResponse;
import java.io.IOException;
import java.io.InputStream;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.SdkHttpResponse;
import software.amazon.awssdk.http.SdkHttpService;
import software.amazon.awssdk.utils.AttributeMap;

/** Sends the AWS SDK's requests with {@link OutboundHttp}. */
public record AwsTransport(OutboundHttp http) implements SdkHttpClient {

    /** Gives this transport to the clients that the SDK creates by itself, such as that for STS. */
    public static final class Service implements SdkHttpService, SdkHttpClient.Builder<Service> {
        @Override
        public Service createHttpClientBuilder() {
            return this;
        }

        @Override
        public SdkHttpClient buildWithDefaults(AttributeMap defaults) {
            return new AwsTransport(BucketConnection.AWS.http());
        }
    }

    @Override
    public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
        return new ExecutableHttpRequest() {
            @Override
            public HttpExecuteResponse call() throws IOException {
                return exchange(request);
            }

            /** The SDK aborts only at its own time limits, and none is set. */
            @Override
            public void abort() {}
        };
    }

    private HttpExecuteResponse exchange(HttpExecuteRequest request) throws IOException {
        SdkHttpRequest head = request.httpRequest();
        OutboundResponse response = http.send(
                head.method().name(),
                head.getUri().toString(),
                head.headers(),
                request.contentStreamProvider()
                        .map(ContentStreamProvider::newStream)
                        .orElseGet(InputStream::nullInputStream),
                Long.parseLong(head.firstMatchingHeader("Content-Length").orElse("0")));
        return HttpExecuteResponse.builder()
                .response(SdkHttpResponse.builder()
                        .statusCode(response.status())
                        .headers(response.headers())
                        .build())
                .responseBody(AbortableInputStream.create(response.body()))
                .build();
    }

    @Override
    public void close() {}
}
