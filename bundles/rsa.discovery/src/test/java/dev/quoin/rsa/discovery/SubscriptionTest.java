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
    private final List<String> events = new ArrayList<>();
    private final Subscription subscription = new Subscription(
            (event, filter) -> {
                events.add(event.getType() + filter);
                throw new IllegalStateException("a faulty listener");
            },
            true);

    static EndpointDescription endpoint(String framework, String name, Object value) {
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

    private void report(String framework, int n) {
        subscription.report(Map.of("e", endpoint(framework, "n", n)));
    }

    @Test
    void reportsEachChangeOnceEvenIfTheListenerThrows() {
        subscription.scope(new String[] {"not a filter", null, "(N<=2)"});
        report("one", 1);
        report("one", 1);
        report("one", 2);
        report("restarted", 1);
        report("restarted", 3);
        subscription.report(Map.of());
        assertThat(events)
                .containsExactly(
                        ADDED + "(N<=2)",
                        MODIFIED + "(N<=2)",
                        REMOVED + "(N<=2)",
                        ADDED + "(N<=2)",
                        MODIFIED_ENDMATCH + "(N<=2)");
    }

    @Test
    void aModificationNamesTheFirstFilterThatMatchesAndARemovalAllThatWereNamed() {
        subscription.scope(List.of("(n=1)", "(n=2)", "(n>=1)"));
        report("f", 1);
        report("f", 2);
        subscription.report(Map.of());
        assertThat(events).containsExactly(ADDED + "(n=1)", MODIFIED + "(n=2)", REMOVED + "(n=2)", REMOVED + "(n=1)");
    }

    @Test
    void aListenerWithoutAFilterGetsNothingUntilItHasOneNorAfterItIsGone() {
        subscription.scope(null);
        report("f", 1);
        subscription.scope(List.of());
        report("f", 1);
        assertThat(events).isEmpty();
        subscription.scope("(n=1)");
        report("f", 1);
        subscription.close();
        subscription.report(Map.of());
        assertThat(events).containsExactly(ADDED + "(n=1)");
    }

    @Test
    void anEndpointIsAddedAgainIfItLeftTheScopeBetweenTwoReports() {
        subscription.scope("(n=1)");
        report("f", 1);
        subscription.scope("(n=2)");
        subscription.scope("(n=1)");
        report("f", 1);
        report("f", 1);
        assertThat(events).containsExactly(ADDED + "(n=1)", ADDED + "(n=1)");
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
