package dev.quoin.operator.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import dev.quoin.operator.model.ClusterSpec;
import dev.quoin.operator.model.EtcdCluster;
import dev.quoin.operator.model.PodPolicy;
import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.AffinityBuilder;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.ContainerPortBuilder;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.EnvVarBuilder;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodReadinessGate;
import io.fabric8.kubernetes.api.model.PodSecurityContext;
import io.fabric8.kubernetes.api.model.PodSecurityContextBuilder;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.api.model.ProbeBuilder;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.VolumeMountBuilder;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Builds the pods and claims of a cluster's members. The etcd container needs no shell and no etcdctl. */
public final class MemberPods {
    public static final String DATA_VOLUME = "etcd-data";
    public static final String DATA_MOUNT = "/var/etcd";
    public static final String DATA_DIR = DATA_MOUNT + "/data";

    static final String CONTAINER = "etcd";
    static final int CLIENT_PORT = 2379;
    static final int PEER_PORT = 2380;

    private static final int METRICS_PORT = 2381;
    private static final long IMAGE_GROUP = 1000;
    private static final String PEER_TLS = "/etc/etcdtls/member/peer-tls";
    private static final String SERVER_TLS = "/etc/etcdtls/member/server-tls";
    private static final String OPERATOR_TLS = "/etc/etcdtls/operator/etcd-tls";
    private static final String LEVEL_VARIABLE = "ETCD_COMPATIBILITY_LEVEL";
    private static final String NAME_CHARACTERS = "bcdfghjklmnpqrstvwxz2456789";
    private static final int SUFFIX_LENGTH = 10;
    private static final int PREFIX_LENGTH_MAX = 63 - SUFFIX_LENGTH - 1;
    private static final ObjectMapper SORTED =
            new ObjectMapper().enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS);

    /** Its arguments are the name to resolve and the time limit in seconds, 0 for none. */
    private static final String CHECK_DNS = """
            start=$(date +%s)
            until nslookup "$1"; do
              if [ "$2" -gt 0 ] && [ $(($(date +%s) - start)) -ge "$2" ]; then
                echo "timed out waiting for the DNS entry of $1"
                exit 1
              fi
              sleep 1
            done
            """;

    private final EtcdCluster cluster;
    private final ClusterSpec spec;
    private final PodPolicy policy;

    /** What a member runs. A member that restarts on its claim keeps what it was created with. */
    private record Build(String image, String version, String template) {}

    public MemberPods(EtcdCluster cluster, ClusterSpec spec) {
        this.cluster = cluster;
        this.spec = spec;
        this.policy = spec.pod();
    }

    /** A new member's name, which is also that of its pod and claim. */
    public String newName() {
        String prefix = cluster.getMetadata().getName();
        StringBuilder name = new StringBuilder(prefix.substring(0, Math.min(prefix.length(), PREFIX_LENGTH_MAX)));
        name.append('-');
        for (int i = 0; i < SUFFIX_LENGTH; i++) {
            name.append(NAME_CHARACTERS.charAt(ThreadLocalRandom.current().nextInt(NAME_CHARACTERS.length())));
        }
        return name.toString();
    }

    public String peerUrl(String name) {
        return url(spec.tls().peer(), host(name), PEER_PORT);
    }

    public String clientUrl(String name) {
        return url(spec.tls().client(), host(name), CLIENT_PORT);
    }

    /** The first member of a new cluster. */
    public Pod seed(String name, String clusterToken) {
        List<String> bootstrap = List.of(
                initialCluster(List.of(name)),
                "--initial-cluster-state=$(INITIAL_CLUSTER_STATE)",
                "--initial-cluster-token=" + clusterToken);
        Pod pod = pod(name, current(), bootstrap, policy.persistentVolumeClaimSpec() != null);
        pod.getMetadata().getAnnotations().put(Labels.CLUSTER_STATE, "new");
        pod.getSpec()
                .getContainers()
                .get(0)
                .getEnv()
                .add(new EnvVarBuilder()
                        .withName("INITIAL_CLUSTER_STATE")
                        .withNewValueFrom()
                        .withNewFieldRef("v1", "metadata.annotations['" + Labels.CLUSTER_STATE + "']")
                        .endValueFrom()
                        .build());
        return pod;
    }

    /** A member that was added to the given ones. It is not ready before it votes. */
    Pod joining(String name, Collection<String> members) {
        Pod pod = pod(name, current(), existing(name, members), policy.persistentVolumeClaimSpec() != null);
        pod.getSpec().setReadinessGates(List.of(new PodReadinessGate(Labels.VOTER_GATE)));
        return pod;
    }

    /** A member on its existing claim. Without data there it cannot start a cluster of its own. */
    Pod restarted(PersistentVolumeClaim claim, Collection<String> members) {
        String name = claim.getMetadata().getName();
        String image = Labels.annotation(claim, Labels.IMAGE);
        Build build = image.isEmpty()
                ? current()
                : new Build(image, Labels.annotation(claim, Labels.VERSION), Labels.annotation(claim, Labels.TEMPLATE));
        Pod pod = pod(name, build, existing(name, members), true);
        pod.getMetadata().getAnnotations().put(Labels.RESTARTED, "true");
        return pod;
    }

    /** The claim of a new member, if the spec asks for one. */
    public Optional<PersistentVolumeClaim> claim(String name) {
        return Optional.ofNullable(policy.persistentVolumeClaimSpec()).map(claim -> new PersistentVolumeClaimBuilder()
                .withMetadata(Labels.metadata(cluster, name)
                        .addToLabels(Labels.NODE, name)
                        .addToAnnotations(Labels.IMAGE, spec.image())
                        .addToAnnotations(Labels.VERSION, spec.version())
                        .addToAnnotations(Labels.TEMPLATE, template())
                        .build())
                .withSpec(claim)
                .build());
    }

    /** Whether a pod or claim differs from the spec. What coreos's operator created records no template. */
    boolean outdated(String image, String template) {
        return (!image.isEmpty() && !image.equals(spec.image()))
                || (!template.isEmpty() && !template.equals(template()));
    }

    private Build current() {
        return new Build(spec.image(), spec.version(), template());
    }

    private String template() {
        try {
            String json = SORTED.writeValueAsString(List.of(policy, spec.tls()));
            return UUID.nameUUIDFromBytes(json.getBytes(UTF_8)).toString();
        } catch (JsonProcessingException e) {
            throw new IllegalStateException(e);
        }
    }

    private List<String> existing(String name, Collection<String> members) {
        TreeSet<String> all = new TreeSet<>(members);
        all.add(name);
        return List.of(initialCluster(all), "--initial-cluster-state=existing");
    }

    private String initialCluster(Collection<String> members) {
        return members.stream()
                .map(member -> member + "=" + peerUrl(member))
                .collect(Collectors.joining(",", "--initial-cluster=", ""));
    }

    private String host(String name) {
        return name + "." + cluster.getMetadata().getName() + "."
                + cluster.getMetadata().getNamespace() + ".svc";
    }

    private static String url(boolean tls, String host, int port) {
        return (tls ? "https://" : "http://") + host + ":" + port;
    }

    private Pod pod(String name, Build build, List<String> bootstrap, boolean claim) {
        Map<String, String> annotations = new HashMap<>(Objects.requireNonNullElse(policy.annotations(), Map.of()));
        annotations.put(Labels.IMAGE, build.image());
        annotations.put(Labels.VERSION, build.version());
        annotations.put(Labels.TEMPLATE, build.template());
        List<Volume> volumes = new ArrayList<>();
        List<VolumeMount> mounts = new ArrayList<>();
        VolumeBuilder data = new VolumeBuilder().withName(DATA_VOLUME);
        volumes.add((claim
                        ? data.withNewPersistentVolumeClaim(name, null)
                        : data.withNewEmptyDir().endEmptyDir())
                .build());
        mounts.add(mount(DATA_VOLUME, DATA_MOUNT));
        volumes.add(new VolumeBuilder().withName("tmp").withNewEmptyDir().endEmptyDir().build());
        mounts.add(mount("tmp", "/tmp"));
        addSecret("member-peer-tls", spec.tls().peerSecret(), PEER_TLS, volumes, mounts);
        addSecret("member-server-tls", spec.tls().serverSecret(), SERVER_TLS, volumes, mounts);
        addSecret("etcd-client-tls", spec.tls().operatorSecret(), OPERATOR_TLS, volumes, mounts);
        return new PodBuilder()
                .withMetadata(Labels.metadata(cluster, name)
                        .addToLabels(policy.labels())
                        .addToLabels(Labels.NODE, name)
                        .withAnnotations(annotations)
                        .build())
                .withNewSpec()
                .withInitContainers(checkDns(name))
                .withContainers(etcd(name, build, bootstrap, mounts))
                .withVolumes(volumes)
                // An emptyDir outlives a restart of the container, but not a failed pod.
                .withRestartPolicy("Always")
                .withHostname(name)
                .withSubdomain(cluster.getMetadata().getName())
                .withAutomountServiceAccountToken(false)
                // A service named "etcd" or "quoin" would add variables that the server takes for settings.
                .withEnableServiceLinks(false)
                .withSecurityContext(securityContext(claim))
                .withAffinity(affinity())
                .withNodeSelector(policy.nodeSelector())
                .withTolerations(policy.tolerations())
                .withImagePullSecrets(policy.imagePullSecrets())
                .withPriorityClassName(policy.priorityClassName())
                .withTopologySpreadConstraints(policy.topologySpreadConstraints())
                .endSpec()
                .build();
    }

    private static void addSecret(
            String volume, @Nullable String secret, String path, List<Volume> volumes, List<VolumeMount> mounts) {
        if (secret != null) {
            volumes.add(new VolumeBuilder()
                    .withName(volume)
                    .withNewSecret()
                    .withSecretName(secret)
                    .endSecret()
                    .build());
            mounts.add(mount(volume, path));
        }
    }

    private static VolumeMount mount(String volume, String path) {
        return new VolumeMountBuilder().withName(volume).withMountPath(path).build();
    }

    private Container checkDns(String name) {
        String image = policy.busyboxImage();
        long timeout = Objects.requireNonNullElse(policy.dnsTimeoutInSecond(), 0L);
        return new ContainerBuilder()
                .withName("check-dns")
                .withImage(image == null || image.isEmpty() ? "busybox:1.28.0-glibc" : image)
                .withCommand("/bin/sh", "-c", CHECK_DNS, "check-dns", host(name), Long.toString(timeout))
                .withResources(policy.resources())
                .withSecurityContext(policy.containerSecurityContext())
                .build();
    }

    private Container etcd(String name, Build build, List<String> bootstrap, List<VolumeMount> mounts) {
        List<EnvVar> variables = new ArrayList<>(Objects.requireNonNullElse(policy.etcdEnv(), List.of()));
        // Quoin behaves as the etcd version in the spec. etcd logs that it does not know the variable.
        if (build.version().matches("3\\.[3-7]\\..*") && !userSets(LEVEL_VARIABLE)) {
            variables.add(new EnvVar(LEVEL_VARIABLE, build.version().substring(0, 3), null));
        }
        // The flag is new in etcd 3.3.
        boolean metricsPort = !build.version().matches("3\\.[0-2]\\..*") && !userSets("ETCD_LISTEN_METRICS_URLS");
        List<String> command = command(name, bootstrap);
        ContainerBuilder container = new ContainerBuilder()
                .withName(CONTAINER)
                .withImage(build.image())
                .withEnv(variables)
                .withVolumeMounts(mounts)
                .withResources(policy.resources())
                .withSecurityContext(policy.containerSecurityContext())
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
        return policy.etcdEnv() != null && policy.etcdEnv().stream().anyMatch(it -> variable.equals(it.getName()));
    }

    private List<String> command(String name, List<String> bootstrap) {
        List<String> command = new ArrayList<>(List.of(
                "/usr/local/bin/etcd",
                "--data-dir=" + DATA_DIR,
                "--name=" + name,
                "--initial-advertise-peer-urls=" + peerUrl(name),
                "--listen-peer-urls=" + url(spec.tls().peer(), "0.0.0.0", PEER_PORT),
                "--listen-client-urls=" + url(spec.tls().client(), "0.0.0.0", CLIENT_PORT),
                "--advertise-client-urls=" + clientUrl(name)));
        command.addAll(bootstrap);
        if (spec.tls().peer()) {
            command.addAll(tlsFlags("--peer-", PEER_TLS + "/peer"));
        }
        if (spec.tls().client()) {
            command.addAll(tlsFlags("--", SERVER_TLS + "/server"));
        }
        return command;
    }

    private static List<String> tlsFlags(String prefix, String files) {
        return List.of(
                prefix + "client-cert-auth=true",
                prefix + "trusted-ca-file=" + files + "-ca.crt",
                prefix + "cert-file=" + files + ".crt",
                prefix + "key-file=" + files + ".key");
    }

    /** A full cluster stays ready, so that clients can reach it to free space. */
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
                .withPath("/health?exclude=NOSPACE")
                .withPort(new IntOrString(metricsPort ? METRICS_PORT : CLIENT_PORT))
                .endHttpGet()
                .build();
    }

    /** An image that does not run as root cannot write to a new volume without a group. */
    private @Nullable PodSecurityContext securityContext(boolean claim) {
        if (policy.securityContext() != null || !claim) {
            return policy.securityContext();
        }
        return new PodSecurityContextBuilder()
                .withFsGroup(IMAGE_GROUP)
                .withFsGroupChangePolicy("OnRootMismatch")
                .build();
    }

    private @Nullable Affinity affinity() {
        if (policy.affinity() != null || !Objects.equals(policy.antiAffinity(), true)) {
            return policy.affinity();
        }
        return new AffinityBuilder()
                .withNewPodAntiAffinity()
                .addNewRequiredDuringSchedulingIgnoredDuringExecution()
                .withNewLabelSelector()
                .addToMatchLabels(Labels.CLUSTER, cluster.getMetadata().getName())
                .endLabelSelector()
                .withTopologyKey("kubernetes.io/hostname")
                .endRequiredDuringSchedulingIgnoredDuringExecution()
                .endPodAntiAffinity()
                .build();
    }
}
