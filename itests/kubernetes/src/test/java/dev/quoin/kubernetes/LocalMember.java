package dev.quoin.kubernetes;

import dev.quoin.itests.support.Program;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Stands in for the kubelet: runs the command of a cluster's first pod on a loopback address, with its mounts in a directory. */
record LocalMember(Pod pod, String address, Path root) {
    private static final String PEER_TLS = "/etc/etcdtls/member/peer-tls";

    /** The name by which the operator and the other members reach it. */
    String host() {
        return pod.getSpec().getHostname() + "." + service();
    }

    String service() {
        return pod.getSpec().getSubdomain() + "." + pod.getMetadata().getNamespace() + ".svc";
    }

    String peerFile(String name) {
        return root + PEER_TLS + "/" + name;
    }

    /** Takes the program of its image, and further variables. */
    Program start(String program, Secret peerSecret, Map<String, String> more) throws IOException {
        Files.createDirectories(Path.of(peerFile("")));
        for (var file : peerSecret.getData().entrySet()) {
            Files.write(Path.of(peerFile(file.getKey())), Base64.getDecoder().decode(file.getValue()));
        }
        Container container = pod.getSpec().getContainers().getFirst();
        List<String> command = new ArrayList<>(List.of(program));
        container.getCommand().stream()
                .skip(1)
                .map(flag -> flag.replace("=/", "=" + root + "/")
                        .replace("0.0.0.0", address)
                        .replace("$(INITIAL_CLUSTER_STATE)", "new"))
                .forEach(command::add);
        Map<String, String> variables = new HashMap<>(more);
        container.getEnv().stream()
                .filter(variable -> variable.getValue() != null)
                .forEach(variable -> variables.put(variable.getName(), variable.getValue()));
        return Program.start(Programs.builder(command, variables), root.resolve("member.log"));
    }

    /** Asks the peer port for the list of members. */
    Programs.Result askPeerPort(String scheme, String... options) {
        List<String> curl = List.of(
                "curl",
                "--silent",
                "--show-error",
                "--max-time",
                "60",
                "--resolve",
                host() + ":2380:" + address,
                "--cacert",
                peerFile("peer-ca.crt"),
                scheme + "://" + host() + ":2380/members");
        return Programs.run(Programs.command(curl, options), Map.of(), "");
    }
}
