package dev.quoin.rsa.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.osgi.service.remoteserviceadmin.EndpointEvent.ADDED;
import static org.osgi.service.remoteserviceadmin.EndpointEvent.MODIFIED;
import static org.osgi.service.remoteserviceadmin.EndpointEvent.MODIFIED_ENDMATCH;
import static org.osgi.service.remoteserviceadmin.EndpointEvent.REMOVED;

import dev.quoin.client.Keys;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.osgi.service.remoteserviceadmin.EndpointDescription;

final class SubscriptionTest {
    private static EndpointDescription endpoint(String framework, String name, Object value) {
        return new EndpointDescription(Map.of(
                "endpoint.id",
                "e",
                "objectClass",
                new String[] {"a.B"},
                "service.imported.configs",
                List.of("tcp"),
                "endpoint.service.id",
                7L,
                "endpoint.framework.uuid",
                framework,
                name,
                value));
    }

    @Test
    void reportsEachChangeOnceUnderTheSameFilterEvenIfTheListenerThrows() {
        List<String> events = new ArrayList<>();
        Subscription subscription = new Subscription((event, filter) -> {
            events.add(event.getType() + filter);
            throw new IllegalStateException("a faulty listener");
        });
        subscription.scope(new String[] {"not a filter", "(n<=2)"});
        subscription.report(Map.of("e", endpoint("one", "n", 1)));
        subscription.scope(List.of("(n=1)", "(n<=2)"));
        subscription.report(Map.of("e", endpoint("one", "n", 1)));
        subscription.report(Map.of("e", endpoint("one", "n", 2)));
        subscription.report(Map.of("e", endpoint("restarted", "n", 1)));
        subscription.report(Map.of("e", endpoint("restarted", "n", 3)));
        subscription.report(Map.of());
        assertThat(events)
                .containsExactly(
                        ADDED + "(n<=2)",
                        MODIFIED + "(n<=2)",
                        REMOVED + "(n<=2)",
                        ADDED + "(n=1)",
                        MODIFIED_ENDMATCH + "(n=1)");
    }

    @Test
    void propertiesKeepTheirTypes() throws IOException {
        for (Object value :
                List.of(1, 2L, 1.5f, true, "é\"//", new int[] {1}, new String[] {"C:\\", "tcp://a"}, List.of(1, 2))) {
            assertThat(EndpointJson.read(EndpointJson.write(endpoint("f", "n", value)))
                            .getProperties())
                    .containsEntry("n", value);
        }
    }

    @Test
    void refusesWhatIsNoEndpoint() {
        for (String json : List.of("", "{}", "{\"a\": null}", "{\"a:int\": \"secret\"}", "[".repeat(50_000))) {
            assertThatThrownBy(() -> EndpointJson.read(Keys.of(json)))
                    .isInstanceOf(IOException.class)
                    .hasMessageNotContaining("secret");
        }
        assertThatThrownBy(() -> EndpointJson.write(endpoint("f", "a:b", 1))).hasMessageContaining("colon");
        assertThatThrownBy(() -> EndpointJson.write(endpoint("f", "n", "x".repeat(70_000))))
                .hasMessageContaining("more than");
    }
}
