package dev.quoin.kubernetes;

import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The one node, in whose namespaces this JVM runs. It is started once, and ends with the JVM. See src/test/node. */
final class Node {
    static final String ADDRESS = "10.244.0.1";

    private static final String STATE = System.getenv("NODE_STATE");
    private static Programs.Result started;

    private Node() {}

    /** Why there can be no node. */
    static Optional<String> obstacle() {
        return STATE != null
                ? Optional.empty()
                : Optional.of(System.getenv().getOrDefault("NO_KUBELET", "the scenarios need -Dfull"));
    }

    static synchronized void start() {
        if (started == null) {
            List<String> command = List.of(
                    Path.of("src/test/node/start").toAbsolutePath().toString(),
                    Programs.QUOIN.toString(),
                    System.getenv("QUOIN_IMAGE"),
                    System.getProperty("peers"),
                    Programs.log("node").getParent().toString());
            started = Programs.run(command, Map.of("NODE_STATE", STATE), "");
        }
        if (started.code() != 0) {
            throw new IllegalStateException("the node did not start: " + started.output());
        }
    }

    /** A path in the directory that is deleted with the node. */
    static Path file(String name) {
        return Path.of(STATE, name);
    }

    /** Whether the image of an etcd release exists. Those beside Debian's come from itests/compat/peers/build. */
    static boolean hasEtcd(String version) {
        return ctr("images", "list", "-q").contains("registry.example/etcd:v" + version);
    }

    static void importImage(String tarball) {
        ctr("images", "import", tarball);
    }

    /** Sends KILL, STOP or CONT to a pod's first container. The kubelet restarts one that was killed. */
    static void signal(Pod pod, String signal) {
        String id = pod.getStatus().getContainerStatuses().get(0).getContainerID();
        ctr("tasks", "kill", "--signal=SIG" + signal, id.replace("containerd://", ""));
    }

    /** Stops the container etcd of a pod as soon as it runs. The kubelet may report it only when the member already serves. */
    static void stopAtStart(String pod) {
        String filter = "labels.\"io.kubernetes.pod.name\"==" + pod + ",labels.\"io.kubernetes.container.name\"==etcd";
        String id = Kubernetes.eventually("the container of " + pod)
                .pollInterval(Duration.ofMillis(100))
                .until(
                        () -> ctr("containers", "list", "-q", filter)
                                .lines()
                                .filter(Node::runs)
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
        ctr("tasks", "kill", "--signal=SIGSTOP", id);
    }

    private static boolean runs(String container) {
        return ctr("tasks", "list").lines().anyMatch(task -> task.startsWith(container) && task.contains("RUNNING"));
    }

    /** Takes lines of a hosts file. The cluster's DNS answers a reverse lookup with a line's names, in their order. */
    static void overrideNames(List<String> lines) throws IOException {
        Files.write(file("names"), lines);
    }

    static String reverseNames(String address) {
        return Programs.run(List.of("busybox", "nslookup", address, ADDRESS), Map.of(), "")
                .output();
    }

    private static String ctr(String... arguments) {
        return Programs.output(Programs.command(List.of("ctr", "--namespace=k8s.io"), arguments), Map.of(), "");
    }
}
