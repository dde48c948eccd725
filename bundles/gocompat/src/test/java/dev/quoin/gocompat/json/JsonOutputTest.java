package dev.quoin.gocompat.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import org.junit.jupiter.api.Test;

final class JsonOutputTest {
    /** The odd prefix puts a surrogate pair across the end of the first piece. */
    private static final String LONG_TEXT = "<" + Character.toString(0x1F600).repeat(50_000);

    @Test
    void aStreamGetsALongValueBeforeItsEndAndWithIntactSurrogatePairs() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        JsonOutput.stream(bytes, json -> {
            json.begin('{').field("a&b", LONG_TEXT);
            assertThat(json.length()).isLessThan(LONG_TEXT.length() / 4);
            json.end('}');
        });
        assertThat(bytes.toString(UTF_8)).isEqualTo("{\"a\\u0026b\":" + GoJson.quote(LONG_TEXT) + "}");
    }

    @Test
    void aFailureOfTheStreamStaysAnIoException() throws IOException {
        OutputStream closed = OutputStream.nullOutputStream();
        closed.close();
        assertThatIOException().isThrownBy(() -> JsonOutput.stream(closed, json -> json.text(LONG_TEXT)));
    }
}
