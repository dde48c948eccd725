package dev.quoin.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonObject;
import com.google.protobuf.UnsafeByteOperations;
import dev.quoin.kubernetes.Decoder;
import dev.quoin.kubernetes.DecodingException;
import java.io.BufferedWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** Decodes a value that the page has read and sends back. It reads nothing from the store. */
final class KubernetesValues {

    private static final Gson GSON =
            new GsonBuilder().serializeNulls().disableHtmlEscaping().create();

    /** Made on first use: it holds the table of types. */
    private @Nullable Decoder decoder;

    /** Asks {@code memory} for the bytes of heap that the object and its text take. */
    synchronized Response decode(byte[] value, LongPredicate memory) throws IOException {
        if (decoder == null) {
            decoder = new Decoder();
        }
        try {
            JsonObject json = decoder.decode(UnsafeByteOperations.unsafeWrap(value), memory)
                    .json();
            // Escapes make the text up to six times as long as the value, so it is measured before it is kept.
            ByteCounter length = new ByteCounter();
            print(json, length);
            if (!memory.test(2 * length.bytes)) {
                return Response.error(422, Decoder.TOO_LARGE);
            }
            ByteArrayOutputStream text = new ByteArrayOutputStream(Math.toIntExact(length.bytes));
            print(json, text);
            return new Response(200, "application/json", text.toByteArray());
        } catch (DecodingException e) {
            return Response.error(422, String.valueOf(e.getMessage()));
        }
    }

    private static void print(JsonObject json, OutputStream out) throws IOException {
        try (Writer writer = new BufferedWriter(new OutputStreamWriter(out, UTF_8))) {
            GSON.toJson(json, writer);
        }
    }

    private static final class ByteCounter extends OutputStream {
        private long bytes;

        @Override
        public void write(int octet) {
            bytes++;
        }

        @Override
        public void write(byte[] array, int from, int length) {
            bytes += length;
        }
    }
}
