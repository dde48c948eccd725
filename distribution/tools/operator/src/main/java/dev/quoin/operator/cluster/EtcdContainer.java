package dev.quoin.operator.cluster;

import dev.quoin.operator.model.ClusterSpec;
import dev.quoin.operator.model.MemberImage;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.ContainerPortBuilder;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.api.model.ProbeBuilder;
import io.fabric8.kubernetes.api.model.VolumeMount;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Builds the container that runs a member. It needs no shell and no etcdctl in the image. */
final class EtcdContainer {
    static final String NAME = "etcd";
    static final int CLIENT_PORT = 2379;
    static final int PEER_PORT = 2380;
    static final int METRICS_PORT = 2381;
    static final String PEER_TLS = "/etc/etcdtls/member/peer-tls";
    static final String PEER_CA_KEY = PEER_TLS + "/" + PeerSecrets.CA_KEY;
    static final String SERVER_TLS = "/etc/etcdtls/member/server-tls";
    static final String CA_BUNDLE = "ca-bundle.crt";

    private static final String LEVEL_VARIABLE = "ETCD_COMPATIBILITY_LEVEL";

    private final ClusterSpec spec;
    private final MemberImage image;
    private final List<EnvVar> userVariables;

    EtcdContainer(ClusterSpec spec, MemberImage image) {
        this.spec = spec;
        this.image = image;
        this.userVariables = Objects.requireNonNullElse(spec.pod().etcdEnv(), List.of());
    }

    static String url(boolean tls, String host, int port) {
        return (tls ? "https://" : "http://") + host + ":" + port;
    }

    /** Takes the flags that tell this member from others. */
    Container build(List<String> identity, List<VolumeMount> mounts, SecurityContexts security) {
        List<EnvVar> variables = new ArrayList<>(userVariables);
        variables.addAll(spec.deployVariables());
        // Quoin behaves as the etcd version in the spec. etcd logs that it does not know the variable.
        if (MemberImage.isQuoinLevel(image.level()) && !userSets(LEVEL_VARIABLE)) {
            variables.add(new EnvVar(LEVEL_VARIABLE, image.level(), null));
        }
        // The flag is new in etcd 3.3.
        boolean metricsPort = !image.predatesQuoinLevels() && !userSets("ETCD_LISTEN_METRICS_URLS");
        List<String> command = command(identity);
        ContainerBuilder container = new ContainerBuilder()
                .withName(NAME)
                .withImage(image.reference())
                .withEnv(variables)
                .withVolumeMounts(mounts)
                .withResources(spec.pod().resources())
                .withSecurityContext(security.container())
                .withTerminationMessagePolicy("FallbackToLogsOnError")
                .withReadinessProbe(readiness(metricsPort));
        addPort(container, "server", PEER_PORT);
        addPort(container, "client", CLIENT_PORT);
        if (metricsPort) {
            command.add("--listen-metrics-urls=" + url(false, "0.0.0.0", METRICS_PORT));
            addPort(container, "metrics", METRICS_PORT);
        }
        return container.withCommand(command).build();
    }

    private static void addPort(ContainerBuilder container, String name, int port) {
        container.addToPorts(new ContainerPortBuilder()
                .withName(name)
                .withContainerPort(port)
                .withProtocol("TCP")
                .build());
    }

    private boolean userSets(String variable) {
        return userVariables.stream().anyMatch(it -> variable.equals(it.getName()));
    }

    private List<String> command(List<String> identity) {
        List<String> command = new ArrayList<>(List.of("/usr/local/bin/etcd"));
        command.addAll(identity);
        command.add("--listen-peer-urls=" + url(spec.tls().peer(), "0.0.0.0", PEER_PORT));
        command.add("--listen-client-urls=" + url(spec.tls().client(), "0.0.0.0", CLIENT_PORT));
        if (spec.tls().peerCaKey()) {
            command.add("--peer-ca-key-file=" + PEER_CA_KEY);
        } else if (spec.tls().peer()) {
            command.addAll(tlsFlags("--peer-", PEER_TLS, "peer", spec.tls().peerCaSecret() != null));
        }
        if (spec.tls().client()) {
            command.addAll(tlsFlags("--", SERVER_TLS, "server", spec.tls().clientCaSecret() != null));
        }
        return command;
    }

    private static List<String> tlsFlags(String prefix, String directory, String name, boolean bundle) {
        String files = directory + "/" + name;
        return List.of(
                prefix + "client-cert-auth=true",
                prefix + "trusted-ca-file=" + (bundle ? directory + "/" + CA_BUNDLE : files + "-ca.crt"),
                prefix + "cert-file=" + files + ".crt",
                prefix + "key-file=" + files + ".key");
    }

    /**
     * A full cluster stays ready, so that clients can reach it to free space. The image may be an etcd without {@code /readyz},
     * so the probe asks for those checks by a parameter that only Quoin knows. The readiness gate covers learners.
     */
    private Probe readiness(boolean metricsPort) {
        ProbeBuilder probe = new ProbeBuilder()
                .withInitialDelaySeconds(1)
                .withTimeoutSeconds(5)
                .withPeriodSeconds(5)
                .withFailureThreshold(3);
        if (!metricsPort && spec.tls().client()) {
            return probe.withNewTcpSocket()
                    .withPort(new IntOrString(CLIENT_PORT))
                    .endTcpSocket()
                    .build();
        }
        return probe.withNewHttpGet()
                .withPath("/health?exclude=NOSPACE&readyz=true&exclude=non_learner")
                .withPort(new IntOrString(metricsPort ? METRICS_PORT : CLIENT_PORT))
                .endHttpGet()
                .build();
    }
}
