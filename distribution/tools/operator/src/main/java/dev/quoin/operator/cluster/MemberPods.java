package dev.quoin.operator.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import dev.quoin.operator.model.ClusterSpec;
import dev.quoin.operator.model.Defaults;
import dev.quoin.operator.model.EtcdCluster;
import dev.quoin.operator.model.MemberImage;
import dev.quoin.operator.model.PodPolicy;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.EnvVarBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodReadinessGate;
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

/** Builds the pods and claims of a cluster's members. */
public final class MemberPods {
    public static final String DATA_VOLUME = "etcd-data";
    public static final String DATA_MOUNT = "/var/etcd";
    public static final String DATA_DIR = DATA_MOUNT + "/data";

    static final String CHECK_DNS_CONTAINER = "check-dns";

    private static final String NAME_CHARACTERS = "bcdfghjklmnpqrstvwxz2456789";
    private static final int SUFFIX_LENGTH = 10;
    private static final int PREFIX_LENGTH_MAX = 63 - SUFFIX_LENGTH - 1;
    private static final ObjectMapper SORTED =
            new ObjectMapper().enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS);

    /**
     * Its arguments are the name to resolve and the time limit in seconds, 0 for none. The nslookup of newer busybox
     * versions ignores the search list.
     */
    private static final String CHECK_DNS = """
            start=$(date +%s)
            resolves() {
              nslookup "$1" && return
              while read -r key domains; do
                [ "$key" = search ] || continue
                for domain in $domains; do nslookup "$1.$domain" && return; done
              done </etc/resolv.conf
              return 1
            }
            until resolves "$1"; do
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
    private final boolean securityDefaults;

    /** What a member runs. A member that restarts on its claim keeps this, and gets the current policy. */
    private record Build(MemberImage image, String template, boolean securityDefaults) {
        String digest() {
            return UUID.nameUUIDFromBytes((image.reference() + image.level() + template).getBytes(UTF_8))
                    .toString();
        }

        Map<String, String> annotations(Defaults defaults) {
            return Map.of(
                    Defaults.ANNOTATION,
                    defaults.annotation(),
                    Labels.IMAGE,
                    image.reference(),
                    Labels.VERSION,
                    image.version(),
                    Labels.LEVEL,
                    image.level(),
                    Labels.TEMPLATE,
                    template,
                    Labels.SECURITY_DEFAULTS,
                    Boolean.toString(securityDefaults));
        }
    }

    public MemberPods(EtcdCluster cluster, ClusterSpec spec) {
        this.cluster = cluster;
        this.spec = spec;
        this.policy = spec.pod();
        this.securityDefaults =
                !Labels.annotation(cluster, Labels.SECURITY_DEFAULTS).equals("false");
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
        return EtcdContainer.url(spec.tls().peer(), host(name), EtcdContainer.PEER_PORT);
    }

    public String clientUrl(String name) {
        return EtcdContainer.url(spec.tls().client(), host(name), EtcdContainer.CLIENT_PORT);
    }

    /** The first member of a new cluster. */
    public Pod seed(String name, String clusterToken) {
        return seed(name, clusterToken, policy.persistentVolumeClaimSpec() != null);
    }

    Pod seed(String name, String clusterToken, boolean claim) {
        List<String> bootstrap = List.of(
                initialCluster(List.of(name)),
                "--initial-cluster-state=$(INITIAL_CLUSTER_STATE)",
                "--initial-cluster-token=" + clusterToken);
        Pod pod = pod(name, current(), bootstrap, claim);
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
    Pod joining(String name, Collection<String> members, boolean claim) {
        return pod(name, current(), existing(name, members), claim);
    }

    /** A member on its existing claim. Without data there it cannot start a cluster of its own. */
    Pod restarted(PersistentVolumeClaim claim, Collection<String> members) {
        String name = claim.getMetadata().getName();
        String image = Labels.annotation(claim, Labels.IMAGE);
        boolean defaults = Labels.annotation(claim, Labels.SECURITY_DEFAULTS).equals("true");
        Build build = image.isEmpty()
                ? new Build(spec.members(), template(), defaults)
                : new Build(
                        new MemberImage(image, Labels.annotation(claim, Labels.VERSION), level(claim)),
                        Labels.annotation(claim, Labels.TEMPLATE),
                        defaults);
        Pod pod = pod(name, build, existing(name, members), true);
        pod.getMetadata().getAnnotations().put(Labels.RESTARTED, template());
        return pod;
    }

    /** The claim of a new member, if the spec asks for one. It has no owner, so that it outlives the EtcdCluster. */
    public Optional<PersistentVolumeClaim> claim(String name) {
        return Optional.ofNullable(policy.persistentVolumeClaimSpec())
                .map(claim -> new PersistentVolumeClaimBuilder()
                        .withMetadata(Labels.unowned(cluster, name)
                                .addToLabels(Labels.NODE, name)
                                .addToAnnotations(annotations())
                                .build())
                        .withSpec(claim)
                        .build());
    }

    /** What a new member's claim records about it. */
    public Map<String, String> annotations() {
        return current().annotations(spec.defaults());
    }

    /** Whether a pod, or the claim that it restarted on, was created from another spec. */
    public boolean outdated(Pod pod) {
        return outdated(PodStates.image(pod), pod)
                || (oldPolicy(pod) && !Labels.annotation(pod, Labels.RESTARTED).equals("true"));
    }

    public boolean outdated(PersistentVolumeClaim claim) {
        return outdated(Labels.annotation(claim, Labels.IMAGE), claim);
    }

    private boolean outdated(String image, HasMetadata member) {
        boolean otherLevel = !Labels.annotation(member, Labels.VERSION).isEmpty()
                && !level(member).equals(spec.members().level());
        return (!image.isEmpty() && !image.equals(spec.image()))
                || otherLevel
                || differs(Labels.annotation(member, Labels.TEMPLATE));
    }

    /** The level that a pod or claim was created with. */
    static String level(HasMetadata member) {
        String level = Labels.annotation(member, Labels.LEVEL);
        return level.isEmpty() ? MemberImage.levelOf(Labels.annotation(member, Labels.VERSION)) : level;
    }

    /** Whether a pod was created with another policy. One that an earlier release restarted may have been. */
    boolean oldPolicy(Pod pod) {
        String restarted = Labels.annotation(pod, Labels.RESTARTED);
        return differs(restarted.isEmpty() ? Labels.annotation(pod, Labels.TEMPLATE) : restarted);
    }

    /** What coreos's operator created records no template. */
    private boolean differs(String template) {
        return !template.isEmpty() && !template.equals(template());
    }

    private Build current() {
        return new Build(spec.members(), template(), securityDefaults);
    }

    /** A setting that is not used must not change it, or the members of earlier releases would count as outdated. */
    private String template() {
        try {
            String json = SORTED.writeValueAsString(List.of(policy, spec.tls()))
                    + (securityDefaults ? Labels.SECURITY_DEFAULTS : "")
                    + (spec.deployVariables().isEmpty() ? "" : SORTED.writeValueAsString(spec.deployVariables()));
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

    private Pod pod(String name, Build build, List<String> bootstrap, boolean claim) {
        Map<String, String> annotations = new HashMap<>(Objects.requireNonNullElse(policy.annotations(), Map.of()));
        annotations.putAll(build.annotations(spec.defaults()));
        if (spec.tls().omitOperatorSecret()) {
            annotations.put(
                    Labels.OPERATOR_SECRET, Objects.requireNonNull(spec.tls().operatorSecret()));
        }
        SecurityContexts security = new SecurityContexts(policy, build.securityDefaults());
        MemberVolumes volumes = new MemberVolumes(cluster, spec, claim ? name : null, security.readOnlyRoot());
        MemberAffinity placement = new MemberAffinity(cluster.getMetadata().getName(), spec, build.digest());
        List<String> identity = new ArrayList<>(List.of(
                "--data-dir=" + DATA_DIR,
                "--name=" + name,
                "--initial-advertise-peer-urls=" + peerUrl(name),
                "--advertise-client-urls=" + clientUrl(name)));
        identity.addAll(bootstrap);
        return new PodBuilder()
                .withMetadata(Labels.metadata(cluster, name)
                        .addToLabels(policy.labels())
                        .addToLabels(placement.labels())
                        .addToLabels(Labels.NODE, name)
                        .withAnnotations(annotations)
                        .build())
                .withNewSpec()
                .withInitContainers(checkDns(name, security))
                .withContainers(new EtcdContainer(spec, build.image()).build(identity, volumes.mounts(), security))
                .withVolumes(volumes.volumes())
                // An emptyDir outlives a restart of the container, but not a failed pod.
                .withRestartPolicy("Always")
                .withReadinessGates(new PodReadinessGate(Labels.VOTER_GATE))
                .withHostname(name)
                .withSubdomain(cluster.getMetadata().getName())
                .withServiceAccountName(policy.serviceAccountName())
                .withAutomountServiceAccountToken(!Objects.requireNonNullElse(policy.serviceAccountName(), "")
                        .isEmpty())
                // A service named "etcd" or "quoin" would add variables that the server takes for settings.
                .withEnableServiceLinks(false)
                .withSecurityContext(security.pod(claim))
                .withAffinity(placement.affinity())
                .withNodeSelector(policy.nodeSelector())
                .withTolerations(policy.tolerations())
                .withImagePullSecrets(policy.imagePullSecrets())
                .withPriorityClassName(policy.priorityClassName())
                .withTopologySpreadConstraints(policy.topologySpreadConstraints())
                .endSpec()
                .build();
    }

    /** Only on request, since it needs a second image. A member waits for its name, or is restarted until it exists. */
    private List<Container> checkDns(String name, SecurityContexts security) {
        String image = Objects.requireNonNullElse(policy.busyboxImage(), "");
        long timeout = Objects.requireNonNullElse(policy.dnsTimeoutInSecond(), 0L);
        if (image.isEmpty() && timeout == 0) {
            return List.of();
        }
        return List.of(new ContainerBuilder()
                .withName(CHECK_DNS_CONTAINER)
                .withImage(image.isEmpty() ? "busybox:1.28.0-glibc" : image)
                .withCommand("/bin/sh", "-c", CHECK_DNS, CHECK_DNS_CONTAINER, host(name), Long.toString(timeout))
                .withResources(policy.resources())
                .withSecurityContext(security.container())
                .withTerminationMessagePolicy("FallbackToLogsOnError")
                .build());
    }
}
