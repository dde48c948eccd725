package dev.quoin.v2.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.itests.support.Fuzz;
import dev.quoin.itests.support.Seeded;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class FormTest {
    private static Form form(byte[] body) throws HttpError {
        return new Form(Exchanges.ofForm("PUT", "/v2/keys/k", body));
    }

    @Seeded
    void decodesWhatTheJdkDecodes(long seed) throws HttpError {
        Random random = new Random(seed);
        for (int round = 0; round < 300; round++) {
            String value = new String(Fuzz.bytes(random, 12), ISO_8859_1);
            byte[] valid = ("ttl=5&value=" + URLEncoder.encode(value, ISO_8859_1) + "&dir&ttl=6").getBytes(ISO_8859_1);
            assertThat(form(valid).get("value")).isEqualTo(value);
            byte[] body = Fuzz.mutate(random, valid);
            String text = new String(body, ISO_8859_1);
            // The JDK takes a semicolon, and a sign in an escape. Go takes neither.
            if (text.matches("(?s).*(;|%(?!\\p{XDigit}{2})).*")) {
                assertThatThrownBy(() -> form(body), "%s", text).isInstanceOf(HttpError.class);
                continue;
            }
            Map<String, String> expected = new HashMap<>();
            for (String pair : text.split("&", -1)) {
                String[] parts = pair.split("=", 2);
                if (!parts[0].isEmpty()) {
                    expected.putIfAbsent(
                            URLDecoder.decode(parts[0], ISO_8859_1),
                            parts.length == 1 ? "" : URLDecoder.decode(parts[1], ISO_8859_1));
                }
            }
            Form form = form(body);
            expected.forEach(
                    (name, first) -> assertThat(form.get(name)).as("%s", text).isEqualTo(first));
        }
    }

    @Test
    @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void readsMillionsOfPairsInLinearTime() throws HttpError {
        assertThat(form(("a&".repeat(2_000_000) + "value=v").getBytes(ISO_8859_1))
                        .get("value"))
                .isEqualTo("v");
    }
}
