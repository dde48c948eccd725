package dev.quoin.rsa.discovery;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quoin.itests.support.Fuzz;
import dev.quoin.itests.support.Seeded;
import java.io.IOException;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.osgi.service.remoteserviceadmin.EndpointDescription;

final class EndpointJsonTest {

    @Seeded
    void aDescriptionIsReadAsItWasWrittenAndADamagedOneIsReadOrRefused(long seed) throws IOException {
        Random random = new Random(seed);
        Map<String, Object> properties = Map.of(
                "endpoint.id",
                "tcp://127.0.0.1:1/a",
                "objectClass",
                new String[] {"com.example.A"},
                "service.imported.configs",
                "tcp",
                "text",
                "t" + new String(Fuzz.bytes(random, 20), ISO_8859_1),
                "weight",
                random.nextInt(),
                "ratio",
                1.5e30);
        ByteString valid = EndpointJson.write(new EndpointDescription(properties));

        assertThat(EndpointJson.read(valid).getProperties()).containsAllEntriesOf(properties);
        for (int round = 0; round < 50; round++) {
            Fuzz.accepts(
                    Fuzz.mutate(random, valid.toByteArray()),
                    IOException.class,
                    input -> EndpointJson.read(ByteString.copyFrom(input)));
        }
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aHugeExponentIsNotExpanded() {
        assertThat(Fuzz.accepts(
                        "{\"a:Long\": 1e99999999, \"b\": 1e-99999999, \"c:Integer\": 1e-99999999}".getBytes(UTF_8),
                        IOException.class,
                        input -> EndpointJson.read(ByteString.copyFrom(input))))
                .isFalse();
    }
}
