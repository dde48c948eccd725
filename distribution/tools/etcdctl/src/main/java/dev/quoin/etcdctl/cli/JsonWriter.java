package dev.quoin.etcdctl.cli;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.protobuf.ByteString;
import dev.quoin.gocompat.json.GoJson;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Writes maps, lists, strings, bytes, numbers, booleans and null to a stream, as Go's {@code encoding/json} does. */
final class JsonWriter {
    private final OutputStream out;

    /** The names that have been written, with their quotes and the colon. A long list repeats a few. */
    private final Map<String, byte[]> names = new HashMap<>();

    JsonWriter(OutputStream out) {
        this.out = out;
    }

    void write(@Nullable Object value) throws IOException {
        switch (value) {
            case Map<?, ?> map -> object(map);
            case List<?> list -> array(list);
            case String text -> Utf8.bytes(GoJson.quote(text)).writeTo(out);
            case ByteString bytes -> {
                out.write('"');
                out.write(Base64.getEncoder().encode(bytes.toByteArray()));
                out.write('"');
            }
            case null, default -> out.write(String.valueOf(value).getBytes(US_ASCII));
        }
    }

    private void object(Map<?, ?> map) throws IOException {
        out.write('{');
        boolean first = true;
        for (Map.Entry<?, ?> entry : map.entrySet()) {
            if (!first) {
                out.write(',');
            }
            first = false;
            out.write(names.computeIfAbsent(
                    String.valueOf(entry.getKey()),
                    name -> Utf8.bytes(GoJson.quote(name) + ":").toByteArray()));
            write(entry.getValue());
        }
        out.write('}');
    }

    private void array(List<?> list) throws IOException {
        out.write('[');
        boolean first = true;
        for (Object element : list) {
            if (!first) {
                out.write(',');
            }
            first = false;
            write(element);
        }
        out.write(']');
    }
}
