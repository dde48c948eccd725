package dev.quoin.kubernetes;

import static dev.quoin.kubernetes.Kubernetes.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.quoin.itests.support.Http;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.readiness.Readiness;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The Spring Boot example's StatefulSet, through the steps of its README and of the manual, while two callers count through its Service. */
@Tag("long")
final class SpringScenarioTest {
    @RegisterExtension
    static final Kubernetes KUBERNETES = new Kubernetes();

    private static final String NAMESPACE = "spring";
    private static final int CALLERS = 2;
    private static final Pattern BLOCK = Pattern.compile("(?s)```sh\n(.*?)```");

    /** Longer than the three failures after which a liveness probe restarts a container. */
    private static final Duration OUTAGE = Duration.ofSeconds(40);

    private final ScheduledExecutorService callers = Executors.newScheduledThreadPool(CALLERS);
    private final Queue<Long> numbers = new ConcurrentLinkedQueue<>();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private final AtomicInteger refused = new AtomicInteger();

    @AfterEach
    void stopCallersAndPods(TestInfo test) throws IOException {
        callers.shutdownNow();
        String name = test.getTestMethod().orElseThrow().getName();
        Files.writeString(Programs.log(name + "-events"), kubectl("get", "events"));
        for (Pod pod : pods()) {
            Files.writeString(Programs.log(name + "-" + pod.getMetadata().getName()), KUBERNETES.log(pod, "counter"));
        }
        KUBERNETES.kubectl("delete", "namespace", NAMESPACE, "--timeout=6m");
    }

    @Test
    void theCounterStaysExactThroughALostVolumeAnUpdateScalingAndALostQuorum()
            throws IOException, InterruptedException {
        String service = start(3);

        Map<String, String> voters = loseAVolume();
        update();
        assertThat(voters()).isEqualTo(voters);
        scale(5);
        assertThat(voters()).isEqualTo(voters);
        for (Pod pod : pods()) {
            numbers.add(next(pod.getStatus().getPodIP()));
        }
        scale(3);
        loseTheQuorum();
        assertThat(voters()).isEqualTo(voters);
        assertExact(service);
    }

    @Test
    void theManualsCommandsGoToFiveMembersWithoutAFailedRequest() throws IOException, InterruptedException {
        String service = start(3);
        Map<String, String> founders = voters();

        runInNamespace(manualsCommands().getFirst());
        assertThat(voters(5)).containsAllEntriesOf(founders);
        awaitCounting("growing");
        assertExactWithoutAFailure(service);
    }

    @Test
    void theManualsCommandsGoBackToThreeMembersWithoutAFailedRequest() throws IOException, InterruptedException {
        String service = start(5);
        Map<String, String> five = voters(5);

        runInNamespace(manualsCommands().getLast());
        assertThat(five).containsAllEntriesOf(voters());
        awaitReady(3);
        awaitCounting("shrinking");
        assertThat(kubectl("get", "pvc", "-o", "name").lines()).hasSize(3);
        assertExactWithoutAFailure(service);
    }

    private static List<String> manualsCommands() throws IOException {
        List<String> blocks = BLOCK.matcher(Files.readString(Path.of("../../distribution/docs/spring-boot.md")))
                .results()
                .map(block -> block.group(1))
                .toList();
        assertThat(blocks).hasSize(2);
        return blocks;
    }

    private void assertExactWithoutAFailure(String service) throws IOException, InterruptedException {
        assertExact(service);
        assertThat(failures).isEmpty();
        assertThat(refused).hasValue(0);
    }

    private static void runInNamespace(String script) {
        String inNamespace = "kubectl() { timeout 20m kubectl -n " + NAMESPACE + " \"$@\"; }\n";
        System.out.println(KUBERNETES.run("sh", "-ec", inNamespace + script));
    }

    /** Starts the StatefulSet and the callers, and returns the address of the Service. */
    private String start(int members) throws IOException {
        String entry = "counter-%1$d=http://counter-%1$d.counter-pods:2380";
        String fromTheThird =
                IntStream.range(2, members).mapToObj(entry::formatted).collect(Collectors.joining(","));
        Node.importImage(System.getenv("COUNTER_IMAGE"));
        KUBERNETES.createNamespace(NAMESPACE);
        // The second compiler would take the node's processors from the JVMs that start.
        KUBERNETES.apply(
                NAMESPACE,
                Files.readString(Path.of("../../distribution/examples/spring-boot/kubernetes.yaml"))
                        .replace("-Xmx", "-XX:TieredStopAtLevel=1 -Xmx")
                        .replace("replicas: 3", "replicas: " + members)
                        .replace(entry.formatted(2), fromTheThird));
        awaitReady(members);
        String service = kubectl("get", "service/counter", "-o", "jsonpath={.spec.clusterIP}");
        for (int i = 0; i < CALLERS; i++) {
            var unused = callers.scheduleWithFixedDelay(() -> count(service), 0, 300, TimeUnit.MILLISECONDS);
        }
        awaitCounting("the start");
        return service;
    }

    private void assertExact(String service) throws IOException, InterruptedException {
        callers.shutdown();
        assertThat(callers.awaitTermination(3, TimeUnit.MINUTES)).isTrue();
        long counter = Long.parseLong(Http.get(url(service)));
        System.out.println("The counter is " + counter + " after " + numbers.size() + " answers");
        assertThat(numbers).doesNotHaveDuplicates().allMatch(number -> number <= counter);
        for (Pod pod : pods()) {
            assertThat(Http.get(url(pod.getStatus().getPodIP()))).isEqualTo(Long.toString(counter));
        }
        assertThat(counter - numbers.size())
                .as("numbers that went to failed requests: %s", failures)
                .isBetween(0L, (long) failures.size());
    }

    private Map<String, String> loseAVolume() throws IOException {
        Map<String, String> before = voters();
        kubectl("delete", "pvc/data-counter-0", "pod/counter-0", "--timeout=6m");
        awaitReady(3);
        Map<String, String> after = voters();
        assertThat(after.get("counter-0")).isNotEqualTo(before.remove("counter-0"));
        assertThat(after).containsAllEntriesOf(before);
        awaitCounting("a lost volume");
        return after;
    }

    private void update() {
        List<String> old =
                pods().stream().map(pod -> pod.getMetadata().getUid()).toList();
        kubectl("rollout", "restart", "statefulset/counter");
        for (int updated = 1; updated <= 3; updated++) {
            int expected = updated;
            eventually(expected + " updated pods").until(() -> {
                List<Pod> ready = readyPods();
                assertThat(ready.size()).as("ready members during the update").isGreaterThanOrEqualTo(2);
                return ready.stream()
                                .filter(pod -> !old.contains(pod.getMetadata().getUid()))
                                .count()
                        >= expected;
            });
        }
        awaitCounting("an update");
    }

    private void scale(int replicas) {
        kubectl("scale", "statefulset/counter", "--replicas=" + replicas);
        awaitReady(replicas);
        awaitCounting("scaling to " + replicas);
    }

    private void loseTheQuorum() {
        kubectl("scale", "statefulset/counter", "--replicas=1");
        eventually("one pod that is not ready")
                .during(OUTAGE)
                .until(() -> pods().size() == 1 && readyPods().isEmpty());
        scale(3);
    }

    private void awaitCounting(String step) {
        int before = numbers.size();
        eventually("more numbers after " + step).until(() -> numbers.size() > before + 20);
        assertThat(pods())
                .flatMap(pod -> pod.getStatus().getContainerStatuses())
                .allMatch(container -> container.getRestartCount() == 0, "was never restarted");
        System.out.println("After " + step + ": " + numbers.size() + " answers and " + failures.size() + " failures "
                + failures.stream().distinct().toList());
    }

    private void count(String host) {
        try {
            numbers.add(next(host));
        } catch (ConnectException expected) {
            // No pod is ready. The request was not sent, so it cannot account for a missing number.
            refused.incrementAndGet();
        } catch (IOException | NumberFormatException e) {
            failures.add(e.toString());
        }
    }

    private static long next(String host) throws IOException {
        return Long.parseLong(Http.send("POST", url(host), "").body());
    }

    private static String url(String host) {
        return "http://" + host + ":8080/counter";
    }

    private static Map<String, String> voters() throws IOException {
        return voters(3);
    }

    /** Returns the members' IDs by their names, and asserts that these are the first pods and that all vote. */
    private static Map<String, String> voters(int count) throws IOException {
        String list = Http.send(
                        "POST", "http://" + pods().get(0).getStatus().getPodIP() + ":2379/v3/cluster/member/list", "{}")
                .body();
        Map<String, String> ids = new TreeMap<>();
        for (JsonNode member : new ObjectMapper().readTree(list).path("members")) {
            assertThat(member.path("isLearner").asBoolean()).as(list).isFalse();
            assertThat(ids.put(member.path("name").asText(), member.path("ID").asText()))
                    .as(list)
                    .isNull();
        }
        assertThat(ids)
                .containsOnlyKeys(
                        IntStream.range(0, count).mapToObj(i -> "counter-" + i).toList());
        return ids;
    }

    private static void awaitReady(int replicas) {
        eventually(replicas + " ready pods")
                .until(() -> pods().size() == replicas && readyPods().size() == replicas);
    }

    private static List<Pod> readyPods() {
        return pods().stream()
                .filter(pod -> !pod.isMarkedForDeletion() && Readiness.isPodReady(pod))
                .toList();
    }

    private static List<Pod> pods() {
        return KUBERNETES.pods(NAMESPACE, Map.of("app", "counter"));
    }

    private static String kubectl(String... arguments) {
        return KUBERNETES.kubectl(
                Programs.command(List.of("-n", NAMESPACE), arguments).toArray(String[]::new));
    }
}
