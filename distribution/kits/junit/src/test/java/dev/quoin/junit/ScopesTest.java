package dev.quoin.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.platform.testkit.engine.EngineTestKit;

/** Which tests get the same cluster. The nested classes are run only by the tests of this one. */
@Tag("long")
class ScopesTest {
    private static final List<Cluster> SEEN = new CopyOnWriteArrayList<>();

    @AfterEach
    void closeClusters() {
        SEEN.forEach(Cluster::close);
        SEEN.clear();
    }

    @Test
    void classesWithEqualSharedAnnotationsGetOneClusterAcrossRuns() {
        run(Sharing.class, 1);
        run(AlsoSharing.class, 1);
        assertThat(SEEN).hasSize(2).containsOnly(Cluster.sharedBy(Sharing.class));
        assertThatThrownBy(() -> Cluster.sharedBy(PerClass.class)).hasMessageContaining("shared = true");
    }

    @Test
    void aConstructorThatRunsOnceGetsTheClusterOfItsTestsAndNestedClasses() {
        run(PerClass.class, 2);
        assertThat(SEEN).hasSize(3).containsOnly(SEEN.get(0));
        assertThat(SEEN.get(0).isClosed()).isTrue();
    }

    private static void run(Class<?> type, int tests) {
        EngineTestKit.engine("junit-jupiter")
                .selectors(selectClass(type))
                .execute()
                .testEvents()
                .assertStatistics(statistics -> statistics.started(tests).succeeded(tests));
    }

    abstract static class Recording {
        @Test
        void getsARunningCluster(Cluster cluster) {
            assertThat(cluster.member(0).isRunning()).isTrue();
            SEEN.add(cluster);
        }
    }

    @Quoin(
            shared = true,
            features = {"storage-memory", "api-v3"})
    static class Sharing extends Recording {}

    @Quoin(
            shared = true,
            features = {"storage-memory", "api-v3"})
    static class AlsoSharing extends Recording {}

    @Quoin(features = {"storage-memory", "api-v3"})
    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    static class PerClass extends Recording {
        PerClass(Cluster cluster) {
            SEEN.add(cluster);
        }

        @Nested
        class Inner extends Recording {}
    }
}
