package dev.quoin.endpoint.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.endpoint.HttpHandler;
import dev.quoin.calls.CallScope;
import dev.quoin.calls.ReadinessGate;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class PathTableTest {
    private final PathTable table = new PathTable(new ReadinessGate(() -> null, () -> null));
    private final HttpHandler one = (request, responder) -> {};
    private final HttpHandler two = (request, responder) -> {};

    @Test
    void longestPathWins() {
        table.add(one, new CallScope(), List.of("/"), Set.of("client"));
        table.add(two, new CallScope(), List.of("/v3/", "/health"), Set.of("client"));
        assertThat(table.find("client", "/v3/kv/put").handler()).isSameAs(two);
        assertThat(table.find("client", "/v3/").handler()).isSameAs(two);
        assertThat(table.find("client", "/v3").handler()).isSameAs(one);
        assertThat(table.find("client", "/health").handler()).isSameAs(two);
        assertThat(table.find("client", "/health/x").handler()).isSameAs(one);
    }

    @Test
    void listenersAreApart() {
        table.add(one, new CallScope(), List.of("/metrics"), Set.of("client", "metrics"));
        assertThat(table.find("metrics", "/metrics").handler()).isSameAs(one);
        assertThat(table.find("peer", "/metrics")).isNull();
    }

    @Test
    void higherRankingWinsWhicheverCameFirst() {
        table.add(one, new CallScope(), List.of("/raft"), Set.of("peer"), 0);
        table.add(two, new CallScope(), List.of("/raft"), Set.of("peer"), 100);
        assertThat(table.find("peer", "/raft").handler()).isSameAs(two);
        table.remove(one, () -> "");
        table.add(one, new CallScope(), List.of("/raft"), Set.of("peer"), 0);
        assertThat(table.find("peer", "/raft").handler()).isSameAs(two);
    }

    @Test
    void laterHandlerAnswersWhenTheEarlierHasGone() {
        table.add(one, new CallScope(), List.of("/a"), Set.of("client"));
        table.add(two, new CallScope(), List.of("/a"), Set.of("client"));
        assertThat(table.find("client", "/a").handler()).isSameAs(one);
        table.remove(one, () -> "");
        assertThat(table.find("client", "/a").handler()).isSameAs(two);
        table.remove(two, () -> "");
        assertThat(table.find("client", "/a")).isNull();
    }

    @Test
    void whoHasGoneMayBeBackUntilSomebodyAnswers() {
        table.add(one, new CallScope(), List.of("/v3/", "/health"), Set.of("client"));
        assertThat(table.absence("client", "/health")).isEmpty();
        table.remove(one, () -> "stopped");
        assertThat(table.absence("client", "/health")).isEqualTo("stopped");
        assertThat(table.absence("client", "/v3/kv/put")).isEqualTo("stopped");
        assertThat(table.absence("client", "/v3")).isEmpty();
        assertThat(table.absence("peer", "/health")).isEmpty();
        table.add(two, new CallScope(), List.of("/health"), Set.of("client"));
        assertThat(table.absence("client", "/health")).isEmpty();
        assertThat(table.absence("client", "/v3/kv/put")).isEqualTo("stopped");
    }
}
