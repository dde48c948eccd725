package dev.quoin.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import dev.quoin.kubernetes.Decoder;
import dev.quoin.kubernetes.DecodingException;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Decodes a value that the page has read and sends back. It reads nothing from the store. */
final class KubernetesValues {

    /** Made on first use: it holds the table of types. */
    private @Nullable Decoder decoder;

    synchronized Response decode(byte[] value) throws IOException {
        if (decoder == null) {
            decoder = new Decoder();
        }
        try {
            String json = decoder.decode(ByteString.copyFrom(value)).json().toString();
            return new Response(200, "application/json", json.getBytes(UTF_8));
        } catch (DecodingException e) {
            return Response.error(422, String.valueOf(e.getMessage()));
        }
    }
}
