package dev.quoin.operations;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import org.junit.jupiter.api.Test;

final class UnavailableHandlerTest {
    @Test
    void healthIsJsonWhateverTheReason() {
        String reason = "cannot open \"C:\\data\"\nat all";
        assertThat(JsonParser.parseString(UnavailableHandler.health(reason))
                        .getAsJsonObject()
                        .get("reason")
                        .getAsString())
                .isEqualTo(reason);
    }
}
