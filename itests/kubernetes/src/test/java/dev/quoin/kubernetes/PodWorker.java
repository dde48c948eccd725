package dev.quoin.kubernetes;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Runs one pod: its init containers in order, then its container, each restarted when it fails. Reports its status. */
final class PodWorker {
    private static final Duration TICK = Duration.ofMillis(500);
    private static final Duration BACKOFF = Duration.ofSeconds(3);
    private static final Duration GRACE = Duration.ofSeconds(10);

    private final KubernetesClient client;
    private final Sandbox sandbox;
    private final @Nullable PodWorker predecessor;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final Map<String, Map<String, Object>> initStatuses = new LinkedHashMap<>();
    private volatile Pod pod;
    private volatile @Nullable Process process;
    private volatile boolean held;
    private List<Map<String, Object>> statuses = List.of();
    private String phase = "Pending";
    private boolean ready;
    private Instant readyChanged = Instant.now();
    private String reported = "";

    /** The predecessor is an earlier pod of the same name, which must have left its volume. */
    PodWorker(KubernetesClient client, Pod pod, Sandbox sandbox, @Nullable PodWorker predecessor) {
        this.client = client;
        this.pod = pod;
        this.sandbox = sandbox;
        this.predecessor = predecessor;
    }

    void start() {
        new Thread(this::run, "pod " + pod.getMetadata().getName()).start();
    }

    void update(Pod latest) {
        pod = latest;
    }

    void stop() {
        stopped.countDown();
    }

    /** Sends SIGKILL to the running container, which then restarts. */
    void kill() {
        Process running = process;
        if (running != null) {
            running.destroyForcibly().onExit().join();
        }
    }

    /** While it is held, a container that has ended is not restarted. */
    void hold(boolean value) {
        held = value;
    }

    Path volume(String name) throws IOException, Sandbox.WaitingException {
        return sandbox.volume(pod, name);
    }

    boolean hasEnded() {
        return ended.isDone();
    }

    void awaitEnd() {
        ended.join();
    }

    private void run() {
        try {
            if (predecessor != null) {
                predecessor.awaitEnd();
            }
            for (Container init : pod.getSpec().getInitContainers()) {
                supervise(init, true);
            }
            supervise(pod.getSpec().getContainers().get(0), false);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            kill();
            ended.complete(null);
        }
    }

    private void supervise(Container container, boolean init) throws InterruptedException {
        Map<String, Object> status = new LinkedHashMap<>(
                Map.of("name", container.getName(), "image", container.getImage(), "imageID", "", "ready", false));
        status.put("restartCount", 0);
        if (init) {
            initStatuses.put(container.getName(), status);
        } else {
            statuses = List.of(status);
        }
        for (int restarts = 0; !sleep(Duration.ZERO); sleep(BACKOFF)) {
            String waiting = "CrashLoopBackOff";
            try {
                if (!held) {
                    status.put("restartCount", restarts);
                    int code = runOnce(container, init, status);
                    Map<String, Object> terminated = Map.of("terminated", Map.of("exitCode", code));
                    if (init && code == 0) {
                        status.put("state", terminated);
                        return;
                    }
                    status.put("lastState", terminated);
                    restarts++;
                }
            } catch (Sandbox.WaitingException e) {
                waiting = e.getMessage();
            } catch (IOException | KubernetesClientException | IllegalStateException e) {
                System.err.println("cannot start " + Sandbox.logName(pod) + ": " + e);
                waiting = "CreateContainerError";
            }
            status.put("state", Map.of("waiting", Map.of("reason", waiting)));
            report(false);
        }
    }

    private int runOnce(Container container, boolean init, Map<String, Object> status)
            throws IOException, Sandbox.WaitingException, InterruptedException {
        Process running = sandbox.start(pod, latest(container));
        process = running;
        phase = init ? "Pending" : "Running";
        status.put("state", Map.of("running", Map.of("startedAt", text(Instant.now()))));
        Probe probe = container.getReadinessProbe();
        int failures = 0;
        boolean passes = false;
        Instant nextProbe = Instant.MIN;
        while (!running.waitFor(TICK.toMillis(), TimeUnit.MILLISECONDS)) {
            if (sleep(Duration.ZERO)) {
                running.destroy();
                running.waitFor(GRACE.toMillis(), TimeUnit.MILLISECONDS);
                kill();
            } else if (!init && probe == null) {
                passes = true;
            } else if (!init && Instant.now().isAfter(nextProbe)) {
                failures = succeeds(probe) ? 0 : failures + 1;
                passes = failures == 0 || (passes && failures < probe.getFailureThreshold());
                nextProbe = Instant.now().plusSeconds(passes ? probe.getPeriodSeconds() : 1);
            }
            status.put("ready", passes);
            report(passes);
        }
        status.put("ready", false);
        return running.exitValue();
    }

    /** An init container's image can be changed in a pod. */
    private Container latest(Container container) {
        return pod.getSpec().getInitContainers().stream()
                .filter(it -> it.getName().equals(container.getName()))
                .findFirst()
                .orElse(container);
    }

    private boolean succeeds(Probe probe) {
        try {
            if (probe.getHttpGet() == null) {
                new Socket(sandbox.address(), probe.getTcpSocket().getPort().getIntVal()).close();
            } else {
                Http.get("http://" + sandbox.address() + ":"
                        + probe.getHttpGet().getPort().getIntVal()
                        + probe.getHttpGet().getPath());
            }
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private void report(boolean containersReady) {
        Pod current = pod;
        boolean gatesOpen = current.getSpec().getReadinessGates().stream()
                .allMatch(gate -> current.getStatus().getConditions().stream()
                        .anyMatch(it -> it.getType().equals(gate.getConditionType())
                                && it.getStatus().equals("True")));
        if (ready != (containersReady && gatesOpen)) {
            ready = !ready;
            readyChanged = Instant.now();
        }
        Map<String, Object> condition =
                Map.of("type", "Ready", "status", ready ? "True" : "False", "lastTransitionTime", text(readyChanged));
        Map<String, Object> status = Map.of(
                "phase", phase,
                "podIP", sandbox.address(),
                "conditions", List.of(condition),
                "initContainerStatuses", initStatuses.values(),
                "containerStatuses", statuses);
        String patch = client.getKubernetesSerialization()
                .asJson(Map.of("metadata", Map.of("uid", current.getMetadata().getUid()), "status", status));
        if (patch.equals(reported) || stopped.getCount() == 0) {
            return;
        }
        try {
            client.resource(current).subresource("status").patch(PatchContext.of(PatchType.STRATEGIC_MERGE), patch);
            reported = patch;
        } catch (KubernetesClientException e) {
            System.err.println("cannot report " + Sandbox.logName(current) + ": " + e.getMessage());
        }
    }

    /** Returns whether the pod was stopped. */
    private boolean sleep(Duration time) throws InterruptedException {
        return stopped.await(time.toMillis(), TimeUnit.MILLISECONDS);
    }

    private static String text(Instant time) {
        return time.truncatedTo(ChronoUnit.SECONDS).toString();
    }
}
