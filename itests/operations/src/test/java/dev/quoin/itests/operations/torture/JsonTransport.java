package dev.quoin.itests.operations.torture;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Collections;
import java.util.Iterator;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The JSON gateway. Each request of a stream is an HTTP request of its own. */
final class JsonTransport implements Transport {
    private static final Map<String, String> PATHS = Map.ofEntries(
            Map.entry("Range", "kv/range"),
            Map.entry("Put", "kv/put"),
            Map.entry("DeleteRange", "kv/deleterange"),
            Map.entry("Txn", "kv/txn"),
            Map.entry("Watch", "watch"),
            Map.entry("LeaseGrant", "lease/grant"),
            Map.entry("LeaseRevoke", "lease/revoke"),
            Map.entry("LeaseKeepAlive", "lease/keepalive"),
            Map.entry("LeaseTimeToLive", "lease/timetolive"),
            Map.entry("Lock", "lock/lock"),
            Map.entry("Authenticate", "auth/authenticate"));

    private final Node node;
    private final HttpClient http;

    JsonTransport(Node node, HttpClient http) {
        this.node = node;
        this.http = http;
    }

    @Override
    public <Q extends Message, R extends Message> R call(MethodDescriptor<Q, R> method, Q request, String token)
            throws InterruptedException {
        try {
            HttpResponse<String> response = http.send(
                    post(method, request, token)
                            .timeout(Transport.timeout(method))
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
            if (response.statusCode() != 200) {
                throw error(response.statusCode(), response.body());
            }
            return parse(method, response.body());
        } catch (IOException e) {
            throw disconnected(e);
        }
    }

    @Override
    public <Q extends Message, R extends Message> Duplex<Q, R> open(MethodDescriptor<Q, R> method, String token) {
        return new Duplex<>() {
            private Stream<String> body = Stream.empty();
            private Iterator<String> lines = Collections.emptyIterator();
            private int status;

            @Override
            public void send(Q request) throws InterruptedException {
                close();
                try {
                    var response = http.send(post(method, request, token).build(), HttpResponse.BodyHandlers.ofLines());
                    status = response.statusCode();
                    body = response.body();
                    lines = body.iterator();
                } catch (IOException e) {
                    throw disconnected(e);
                }
            }

            @Override
            public R receive() {
                try {
                    if (!lines.hasNext()) {
                        throw disconnected(new EOFException());
                    }
                    return result(method, status, lines.next());
                } catch (UncheckedIOException e) {
                    throw disconnected(e);
                }
            }

            @Override
            public void close() {
                body.close();
            }
        };
    }

    private HttpRequest.Builder post(MethodDescriptor<?, ?> method, Message request, String token) throws IOException {
        HttpRequest.Builder post = HttpRequest.newBuilder(
                        URI.create(node.url() + "/v3/" + PATHS.get(method.getBareMethodName())))
                .POST(HttpRequest.BodyPublishers.ofString(
                        JsonFormat.printer().preservingProtoFieldNames().print(request)));
        return token.isEmpty() ? post : post.header("Authorization", token);
    }

    private static <R extends Message> R result(MethodDescriptor<?, R> method, int status, String line) {
        JsonElement result =
                status == 200 ? JsonParser.parseString(line).getAsJsonObject().get("result") : null;
        if (result == null) {
            throw error(status, line);
        }
        return parse(method, result.toString());
    }

    private static <R extends Message> R parse(MethodDescriptor<?, R> method, String json) {
        Message.Builder message = method.parseResponse(InputStream.nullInputStream()).toBuilder();
        try {
            JsonFormat.parser().merge(json, message);
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError("the gateway answered " + json, e);
        }
        return method.parseResponse(message.build().toByteString().newInput());
    }

    private static StatusRuntimeException error(int status, String body) {
        Matcher code = Pattern.compile("\"(?:grpc_)?code\":(\\d+)").matcher(body);
        Status withoutCode = status == 503 ? Status.UNAVAILABLE : Status.UNKNOWN;
        return (code.find() ? Status.fromCodeValue(Integer.parseInt(code.group(1))) : withoutCode)
                .withDescription(status + " " + body)
                .asRuntimeException();
    }

    private static StatusRuntimeException disconnected(Exception cause) {
        return Status.UNAVAILABLE.withCause(cause).asRuntimeException();
    }

    @Override
    public void close() {}

    @Override
    public String toString() {
        return "JSON";
    }
}
