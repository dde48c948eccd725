package dev.quoin.compat.memory;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.quoin.compat.session.Methods;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.OptionalInt;
import java.util.regex.Pattern;

/** A row of the table: a gRPC method or an HTTP route, with its requests. {@code BIG} in a request stands for a large text. */
sealed interface Door {
    /** Just below {@code --max-request-bytes}. */
    int BIG_BYTES = 1_500_000;

    /** As the member's metrics name it: {@code Service/Method}, or a listener and a path. */
    String name();

    /** Sends more than the heap of {@link MemoryBudgetTest}'s member would hold. */
    void send(Load load, Flood flood) throws IOException;

    /**
     * A gRPC method.
     *
     * @param request in protobuf's text format; without {@code BIG}, an unknown field makes it large
     */
    record Grpc(String name, String request) implements Door {
        private static final int UNKNOWN_FIELD = 1_000;

        @Override
        public void send(Load load, Flood flood) throws IOException {
            String method = Methods.named(name).getFullMethodName();
            switch (load) {
                case LARGEST -> flood.grpc(method, largest(), false, 3, 25);
                case UNFINISHED -> flood.grpc(method, largest(), false, 6, 17);
                case EXPANDING -> {
                    // One that never fits, and one that fits a few times.
                    flood.grpc(method, expanding(BIG_BYTES), true, 2, 4);
                    flood.grpc(method, expanding(BIG_BYTES / 25), true, 2, 20);
                }
                case UNREAD -> flood.grpc(method, message("x").toByteArray(), false, 3, 170);
            }
        }

        private Message message(String big) {
            return Methods.request(Methods.named(name), request.replace("BIG", big));
        }

        private byte[] largest() throws IOException {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            CodedOutputStream out = CodedOutputStream.newInstance(bytes);
            message("x".repeat(BIG_BYTES)).writeTo(out);
            if (!request.contains("BIG")) {
                out.writeByteArray(UNKNOWN_FIELD, new byte[BIG_BYTES]);
            }
            out.flush();
            return bytes.toByteArray();
        }

        /** With empty elements in its first list, or else with unknown fields. */
        private byte[] expanding(int length) throws IOException {
            Message message = message("x");
            OptionalInt list = message.getDescriptorForType().getFields().stream()
                    .filter(FieldDescriptor::isRepeated)
                    .mapToInt(FieldDescriptor::getNumber)
                    .findFirst();
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            CodedOutputStream out = CodedOutputStream.newInstance(bytes);
            message.writeTo(out);
            for (int i = 0; out.getTotalBytesWritten() < length; i++) {
                out.writeString(list.orElse(UNKNOWN_FIELD + i), "");
            }
            out.flush();
            return bytes.toByteArray();
        }

        @Override
        public String toString() {
            return name;
        }
    }

    /**
     * An HTTP route.
     *
     * @param line method and target
     * @param expanding a body in which {@code MANY} stands for many copies of what follows it up to a comma; without one, the request has many headers, or a long one
     * @param unread method, target and body of a request with a large response
     */
    record Http(String name, String line, String body, String expanding, String unread) implements Door {
        private static final int CONNECTIONS = 70;
        private static final Pattern MANY = Pattern.compile("MANY([^,]*,)");

        /** A page that ignores its body. */
        static Http page(String listener, String path) {
            return new Http(listener + " " + path, "POST " + path, "BIGBIG", "", "GET " + path);
        }

        @Override
        public void send(Load load, Flood flood) {
            switch (load) {
                case LARGEST, UNFINISHED ->
                    flood.http(request(line, "", body.replace("BIG", "x".repeat(BIG_BYTES))), CONNECTIONS);
                case EXPANDING -> {
                    flood.http(expanding(900_000), 8);
                    flood.http(expanding(60_000), 60);
                    if (expanding.isEmpty()) {
                        flood.http(
                                request(line, "a: " + "x".repeat(900_000) + "\r\n", body.replace("BIG", "xxxx")),
                                CONNECTIONS);
                    }
                }
                case UNREAD -> {
                    String[] words = unread.split(" ", 3);
                    String one = new String(
                            request(words[0] + " " + words[1], "", words.length > 2 ? words[2] : ""),
                            StandardCharsets.US_ASCII);
                    flood.http(one.repeat(20).getBytes(StandardCharsets.US_ASCII), CONNECTIONS);
                }
            }
        }

        private byte[] expanding(int length) {
            return expanding.isEmpty()
                    ? request(line, "a:\r\n".repeat(length / 4), body.replace("BIG", "xxxx"))
                    : request(
                            line,
                            "",
                            MANY.matcher(expanding)
                                    .replaceFirst(many -> many.group(1)
                                            .repeat(length / many.group(1).length())));
        }

        private static byte[] request(String line, String headers, String body) {
            String type = body.startsWith("value=") ? "application/x-www-form-urlencoded" : "application/json";
            return (line + " HTTP/1.1\r\nHost: localhost\r\nContent-Type: " + type + "\r\n" + headers
                            + "Content-Length: " + body.length() + "\r\n\r\n" + body)
                    .getBytes(StandardCharsets.US_ASCII);
        }

        @Override
        public String toString() {
            return name + " (" + line + ")";
        }
    }
}
