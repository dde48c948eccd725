package dev.quoin.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.Map;
import org.junit.jupiter.api.Test;

class HistoryTest {

    private final History history = new History();

    @Test
    void interpolatesThePercentileWithinItsBucket() {
        history.add(0, fsyncs(1000, 1000, 1000, 0.5));
        history.add(5000, fsyncs(1090, 1100, 1100, 0.6));
        // The 99th of 100 is the ninth of the ten between 1 and 2 ms.
        assertThat(latest().get("fsyncP99")).isCloseTo(1.9, within(1e-9));
        assertThat(latest().get("fsyncMean")).isCloseTo(1.0, within(1e-9));
    }

    @Test
    void givesTheHighestBoundForWhatIsBeyondIt() {
        history.add(0, fsyncs(0, 0, 0, 0));
        history.add(5000, fsyncs(0, 0, 3, 30));
        assertThat(latest()).containsEntry("fsyncP99", 2.0);
    }

    @Test
    void sumsRatesOverLabelsAndPicksTheHeap() {
        String page = """
                grpc_server_started_total{grpc_method="Put"} %d
                grpc_server_started_total{grpc_method="Range"} %d
                jvm_memory_used_bytes{area="nonheap"} 9
                jvm_memory_used_bytes{area="heap"} 7
                """;
        history.add(0, page.replace("%d", "10"));
        history.add(5000, page.replace("%d", "60"));
        assertThat(latest()).isEqualTo(Map.of("time", 5.0, "calls", 20.0, "heap", 7.0));
    }

    @Test
    void leavesAGapWhereCountersStartAgainOrNothingWasObserved() {
        history.add(0, fsyncs(9, 9, 9, 1) + "grpc_server_started_total 100\n");
        history.add(5000, fsyncs(1, 1, 1, 0.1) + "grpc_server_started_total 3\n");
        assertThat(latest()).containsOnlyKeys("time");
        history.add(10_000, fsyncs(1, 1, 1, 0.1));
        assertThat(latest()).containsOnlyKeys("time");
    }

    @Test
    void keepsOnlyTheLatestPoints() {
        for (int i = 0; i < History.POINTS_MAX + 3; i++) {
            history.add(1000L * i, "");
        }
        assertThat(history.points()).hasSize(History.POINTS_MAX).startsWith(Map.of("time", 3.0));
    }

    @Test
    void hasAGapWhileTheMetricsAreMissingOrFail() {
        new Sampler(history, () -> null).sample();
        new Sampler(history, () -> (request, responder) -> {
                    throw new IllegalStateException("stopped");
                })
                .sample();
        assertThat(history.points())
                .hasSize(2)
                .allSatisfy(point -> assertThat(point).containsOnlyKeys("time"));
    }

    private Map<String, Double> latest() {
        return history.points().get(history.points().size() - 1);
    }

    private static String fsyncs(int upTo1, int upTo2, int all, double sum) {
        String name = "etcd_disk_wal_fsync_duration_seconds";
        return name + "_bucket{le=\"0.001\"} " + upTo1 + "\n"
                + name + "_bucket{le=\"0.002\"} " + upTo2 + "\n"
                + name + "_bucket{le=\"+Inf\"} " + all + "\n"
                + name + "_sum " + sum + "\n";
    }
}
