package dev.quoin.operator.cluster;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.quoin.operator.model.ClusterSpec;
import dev.quoin.operator.model.EtcdCluster;
import dev.quoin.operator.model.InvalidSpecException;
import dev.quoin.operator.model.PodPolicy;
import dev.quoin.operator.runtime.Migrations;
import dev.quoin.operator.runtime.Statuses;
import dev.quoin.operator.runtime.TlsKeys;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodConditionBuilder;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.fabric8.kubernetes.api.model.ServicePortBuilder;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads and writes the Kubernetes objects of one cluster, directly at the API server. */
public final class ClusterObjects {
    static final String OPERATOR_SECRET = "spec.TLS.static.operatorSecret";

    /** Bad Request and Unprocessable Entity. */
    private static final Set<Integer> INVALID = Set.of(400, 422);

    /** A member that shuts down waits up to seven seconds for its requests. */
    private static final Duration STOP_WAIT_MAX = Duration.ofSeconds(15);

    private static final int STOP_POLL_MILLIS = 200;

    private final KubernetesClient kubernetes;
    private final EtcdCluster cluster;
    private final String name;
    private final String namespace;

    public ClusterObjects(KubernetesClient kubernetes, EtcdCluster cluster) {
        this.kubernetes = kubernetes;
        this.cluster = cluster;
        this.name = cluster.getMetadata().getName();
        this.namespace = cluster.getMetadata().getNamespace();
    }

    /** The objects with the cluster's labels, regardless of their owner. */
    <T extends HasMetadata> List<T> labeled(Class<T> type) {
        return kubernetes
                .resources(type)
                .inNamespace(namespace)
                .withLabels(Labels.of(cluster))
                .list()
                .getItems();
    }

    /** Those that the cluster owns, by name. It adopts members that {@code kubectl delete --cascade=orphan} left. */
    <T extends HasMetadata> Map<String, T> owned(List<T> objects) {
        Map<String, T> owned = new TreeMap<>();
        for (T object : objects) {
            String objectName = object.getMetadata().getName();
            if (owns(object)) {
                owned.put(objectName, object);
            } else if (isMember(object) && isOrphan(object)) {
                owned.put(objectName, adopt(object));
            }
        }
        return owned;
    }

    /** The claims of the members by name, without those that are being deleted. An earlier EtcdCluster of this name may have left them. */
    Map<String, PersistentVolumeClaim> claims() {
        Map<String, PersistentVolumeClaim> claims = new TreeMap<>();
        labeled(PersistentVolumeClaim.class).stream()
                .filter(claim -> !claim.isMarkedForDeletion() && (owns(claim) || isMember(claim)))
                .forEach(claim -> claims.put(claim.getMetadata().getName(), claim));
        return claims;
    }

    void disownClaims() {
        claims().forEach((member, claim) ->
                Migrations.disown(kubernetes, claim, cluster.getKind(), Map.of(Labels.NODE, member)));
    }

    /** The {@link #claims}, and the pods that the cluster owns or will adopt, but not those of a deleted cluster of its name. */
    public List<HasMetadata> members() {
        Stream<Pod> pods = labeled(Pod.class).stream().filter(pod -> owns(pod) || (isMember(pod) && isOrphan(pod)));
        return Stream.<HasMetadata>concat(pods, claims().values().stream()).toList();
    }

    static boolean isMember(HasMetadata object) {
        return object.getMetadata()
                .getName()
                .equals(object.getMetadata().getLabels().get(Labels.NODE));
    }

    boolean owns(HasMetadata object) {
        return object.getMetadata().getOwnerReferences().stream()
                .map(OwnerReference::getUid)
                .anyMatch(cluster.getMetadata().getUid()::equals);
    }

    private boolean isOrphan(HasMetadata object) {
        return object.getMetadata().getOwnerReferences().isEmpty()
                && !object.isMarkedForDeletion()
                && name.equals(object.getMetadata().getLabels().get(Labels.CLUSTER));
    }

    /**
     * Reads the cluster again after the orphan, as Kubernetes's controllers do: the garbage collector may just have released
     * that from this cluster, and would delete it with the cluster if it were adopted. The pass ends then, since a pod that
     * is left out would look lost.
     */
    private <T extends HasMetadata> T adopt(T object) {
        if (Statuses.current(kubernetes, cluster).isEmpty()) {
            throw new KubernetesClientException("EtcdCluster " + name + " is being deleted");
        }
        return patchMetadata(
                object,
                Map.of(
                        "resourceVersion", object.getMetadata().getResourceVersion(),
                        "ownerReferences", List.of(Labels.owner(cluster))));
    }

    public void annotate(HasMetadata object, Map<String, String> annotations) {
        patchMetadata(object, Map.of("annotations", annotations));
    }

    /** Fails if the object has changed since it was read. */
    public void annotateUnchanged(HasMetadata object, Map<String, String> annotations) {
        patchMetadata(
                object,
                Map.of("resourceVersion", object.getMetadata().getResourceVersion(), "annotations", annotations));
    }

    /** Takes a claim out of the cluster, so that the operator neither uses nor deletes it. */
    public void retain(PersistentVolumeClaim claim) {
        ObjectNode metadata = JsonNodeFactory.instance.objectNode().putNull("ownerReferences");
        Labels.of(cluster).keySet().forEach(metadata.putObject("labels").put(Labels.RETAINED_FROM, name)::putNull);
        patchMetadata(claim, metadata);
    }

    private <T extends HasMetadata> T patchMetadata(T object, Object metadata) {
        String patch = kubernetes.getKubernetesSerialization().asJson(Map.of("metadata", metadata));
        return kubernetes.resource(object).patch(PatchContext.of(PatchType.JSON_MERGE), patch);
    }

    void create(HasMetadata object) {
        kubernetes.resource(object).create();
    }

    void delete(HasMetadata object) {
        kubernetes.resource(object).delete();
    }

    /** Lets a pod become ready. Does nothing if its gate is open. */
    public void openGate(Pod pod, Instant now) {
        if (!PodStates.isTrue(pod, Labels.VOTER_GATE)) {
            setGate(pod, new PodConditionBuilder().withStatus("True"), now);
        }
    }

    void closeGate(Pod pod, Instant now) {
        setGate(pod, new PodConditionBuilder().withStatus("False").withReason(Labels.LEAVING), now);
    }

    private void setGate(Pod pod, PodConditionBuilder gate, Instant now) {
        Pod changed = pod.edit()
                .editOrNewStatus()
                .removeMatchingFromConditions(condition -> Labels.VOTER_GATE.equals(condition.getType()))
                .addToConditions(gate.withType(Labels.VOTER_GATE)
                        .withLastTransitionTime(
                                now.truncatedTo(ChronoUnit.SECONDS).toString())
                        .build())
                .endStatus()
                .build();
        kubernetes.resource(changed).updateStatus();
    }

    /** Deletes a pod, and waits for a limited time until its member has shut down. */
    void stop(Pod pod) throws InterruptedIOException {
        delete(pod);
        long deadline = System.nanoTime() + STOP_WAIT_MAX.toNanos();
        while (System.nanoTime() - deadline < 0) {
            Pod current = kubernetes.resource(pod).get();
            if (current == null || PodStates.stopped(current)) {
                return;
            }
            try {
                Thread.sleep(STOP_POLL_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("the operator is stopping");
            }
        }
    }

    /** Asks the API server whether it would accept an object that was built from the given field of the spec. */
    void validate(HasMetadata object, String field) throws InvalidSpecException {
        try {
            kubernetes.resource(object).dryRun().create();
        } catch (KubernetesClientException e) {
            // Without the random name the message is the same at each attempt.
            String message = describe(e).replace(object.getMetadata().getName(), name + "-*");
            if (INVALID.contains(e.getCode())) {
                throw new InvalidSpecException(field, message);
            }
            throw new KubernetesClientException("cannot add a member: " + message, e);
        }
    }

    public static String describe(KubernetesClientException e) {
        return e.getStatus() != null && e.getStatus().getMessage() != null
                ? e.getStatus().getMessage()
                : String.valueOf(e.getMessage());
    }

    /** Checks the user's Secrets, and makes the operator's. Without them a member's pod would be accepted, but never start. */
    public void ensureMemberSecrets(ClusterSpec spec) throws InvalidSpecException {
        new PeerSecrets(this, cluster).ensure(spec);
        ClusterSpec.Tls tls = spec.tls();
        requireSecret("spec.TLS.static.member.peerSecret", tls.peerSecret(), tls.peerCaSecret(), TlsKeys.PEER);
        requireSecret("spec.TLS.static.member.serverSecret", tls.serverSecret(), tls.clientCaSecret(), TlsKeys.SERVER);
        requireSecret(OPERATOR_SECRET, tls.operatorSecret(), tls.clientCaSecret(), TlsKeys.CLIENT);
    }

    private void requireSecret(String field, @Nullable String secretName, @Nullable String caSecret, TlsKeys keys)
            throws InvalidSpecException {
        try {
            if (secretName != null) {
                keys.read(tlsSecret(field, secretName, caSecret, keys));
            }
        } catch (IOException e) {
            throw new InvalidSpecException(field, String.valueOf(e.getMessage()));
        }
    }

    /** Returns a TLS Secret, with the authorities of the CA Secret if there is one. */
    Secret tlsSecret(String field, String secretName, @Nullable String caSecret, TlsKeys keys)
            throws InvalidSpecException {
        Secret secret = secret(field, secretName, List.of());
        String caField = "spec.TLS.static." + (keys == TlsKeys.PEER ? "peerCASecret" : "clientCASecret");
        try {
            return caSecret == null ? secret : keys.trusting(secret, secret(caField, caSecret, List.of()));
        } catch (IOException e) {
            throw new InvalidSpecException(caField, String.valueOf(e.getMessage()));
        }
    }

    Optional<Secret> findSecret(String secretName) {
        return Optional.ofNullable(
                kubernetes.secrets().inNamespace(namespace).withName(secretName).get());
    }

    /** The Secret that a field of the spec names. */
    Secret secret(String field, String secretName, List<String> keys) throws InvalidSpecException {
        Secret secret = findSecret(secretName)
                .orElseThrow(() -> new InvalidSpecException(field, "Secret " + secretName + " does not exist"));
        for (String key : keys) {
            if (secret.getData() == null || !secret.getData().containsKey(key)) {
                throw new InvalidSpecException(field, "Secret " + secretName + " has no key " + key);
            }
        }
        return secret;
    }

    /**
     * Creates the services that are missing. Users' changes to them, such as another type, are kept, and so is a Service that a
     * user has made for the members.
     *
     * @return the problem, if a Service for other pods has one of the names
     */
    Optional<String> ensureServices(PodPolicy policy) {
        Optional<String> conflict = Optional.empty();
        ServicePort client = port("client", EtcdContainer.CLIENT_PORT);
        Service peers = service(name, client, port("peer", EtcdContainer.PEER_PORT));
        peers.getSpec().setClusterIP("None");
        peers.getSpec().setPublishNotReadyAddresses(true);
        for (Service service : List.of(peers, service(name + "-client", client))) {
            Service existing = kubernetes.resource(service).get();
            if (existing == null) {
                create(service);
            } else if (isOrphan(existing)) {
                adopt(existing);
            } else if (!owns(existing) && !selectsMembers(existing, policy)) {
                conflict = Optional.of(
                        "metadata.name: Service " + service.getMetadata().getName()
                                + " already exists and does not select the members; delete it, or give the cluster another name");
            }
        }
        return conflict;
    }

    private boolean selectsMembers(Service service, PodPolicy policy) {
        Map<String, String> labels = new HashMap<>(Objects.requireNonNullElse(policy.labels(), Map.of()));
        labels.putAll(Labels.of(cluster));
        Map<String, String> selector =
                Objects.requireNonNullElse(service.getSpec().getSelector(), Map.of());
        return !selector.isEmpty() && labels.entrySet().containsAll(selector.entrySet());
    }

    private Service service(String serviceName, ServicePort... ports) {
        return new ServiceBuilder()
                .withMetadata(Labels.metadata(cluster, serviceName)
                        .addToAnnotations("service.alpha.kubernetes.io/tolerate-unready-endpoints", "true")
                        .build())
                .withNewSpec()
                .withSelector(Labels.of(cluster))
                .withPorts(ports)
                .endSpec()
                .build();
    }

    private static ServicePort port(String portName, int port) {
        return new ServicePortBuilder()
                .withName(portName)
                .withPort(port)
                .withTargetPort(new IntOrString(port))
                .withProtocol("TCP")
                .build();
    }

    /** Sets the disruption budget, or deletes it if it is not wanted. One that a user made is left alone. */
    void ensureBudget(boolean wanted, int minAvailable) {
        PodDisruptionBudget budget = new PodDisruptionBudgetBuilder()
                .withMetadata(Labels.metadata(cluster, name).build())
                .withNewSpec()
                .withMinAvailable(new IntOrString(minAvailable))
                .withNewSelector()
                .withMatchLabels(Labels.of(cluster))
                .endSelector()
                .endSpec()
                .build();
        PodDisruptionBudget existing = kubernetes.resource(budget).get();
        if (existing == null) {
            if (wanted) {
                create(budget);
            }
        } else if (isOrphan(existing)) {
            adopt(existing);
        } else if (owns(existing) && !wanted) {
            delete(existing);
        } else if (owns(existing)
                && !Objects.equals(existing.getSpec().getMinAvailable(), new IntOrString(minAvailable))) {
            existing.setSpec(budget.getSpec());
            kubernetes.resource(existing).update();
        }
    }
}
