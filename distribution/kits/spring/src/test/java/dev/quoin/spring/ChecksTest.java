package dev.quoin.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.client.Client;
import dev.quoin.itests.support.CallRelay;
import dev.quoin.itests.support.Ports;
import io.grpc.Status;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ChecksTest {
    @ParameterizedTest
    @CsvSource({"PERMISSION_DENIED, 1", "UNAVAILABLE, 3"})
    void onlyADenialEndsTheQuestionsForAlarms(Status.Code answer, int expected) throws IOException {
        AtomicInteger asked = new AtomicInteger();
        try (Client unconnected =
                Client.builder().endpoints("127.0.0.1:" + Ports.free()).build()) {
            Client client = unconnected.intercept(new CallRelay(call -> {
                asked.incrementAndGet();
                call.fail(answer.toStatus());
                return true;
            }));
            for (int i = 0; i < 3; i++) {
                assertThat(Checks.alarms(client, "CORRUPT").problems().join()).isEmpty();
            }
            assertThat(asked).hasValue(expected);
        }
    }
}
