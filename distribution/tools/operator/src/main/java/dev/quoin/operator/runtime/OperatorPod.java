package dev.quoin.operator.runtime;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.LocalObjectReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;

/** The image and address of this operator: as its flags give them, or else from its own pod. */
public final class OperatorPod {
    private final KubernetesClient kubernetes;
    private final Scope scope;
    private final String image;
    private final InetSocketAddress listenAddress;

    /** An empty image and a wildcard address are looked up. */
    public OperatorPod(KubernetesClient kubernetes, Scope scope, String image, InetSocketAddress listenAddress) {
        this.kubernetes = kubernetes;
        this.scope = scope;
        this.image = image;
        this.listenAddress = listenAddress;
    }

    public Scope scope() {
        return scope;
    }

    public InetSocketAddress listenAddress() {
        return listenAddress;
    }

    /** Where a restoring pod reaches this process. A Service could lead it to a standby. */
    public InetAddress address() throws IOException {
        InetAddress given = InetAddress.getByName(listenAddress.getHostString());
        if (!given.isAnyLocalAddress()) {
            return given;
        }
        Pod pod = pod("-restore-listen-addr");
        if (pod.getStatus() == null || pod.getStatus().getPodIP() == null) {
            throw new IOException("the operator's pod has no IP address: set -restore-listen-addr");
        }
        return InetAddress.getByName(pod.getStatus().getPodIP());
    }

    public String image() throws IOException {
        return image.isEmpty() ? imageOf(pod("-restore-image")) : image;
    }

    /** The same image. For an operator that runs outside a pod, it has the name that the release gives it. */
    public String memberImage() {
        return image.isEmpty()
                ? find().map(OperatorPod::imageOf).orElseGet(() -> "quoin:v" + Build.property("version"))
                : image;
    }

    /** The Secrets with which this pod's image was pulled, as far as a pod in the namespace can use them. */
    public List<LocalObjectReference> pullSecrets(String namespace) {
        return namespace.equals(scope.namespace())
                ? find().map(pod -> pod.getSpec().getImagePullSecrets()).orElse(List.of())
                : List.of();
    }

    private static String imageOf(Pod pod) {
        List<Container> containers = pod.getSpec().getContainers();
        return containers.stream()
                .filter(it -> it.getCommand().stream().anyMatch(word -> word.contains("etcd-operator")))
                .findFirst()
                .orElse(containers.get(0))
                .getImage();
    }

    private Pod pod(String flag) throws IOException {
        return find().orElseThrow(() -> new IOException(
                "the operator's pod " + scope.namespace() + "/" + scope.podName() + " does not exist: set " + flag));
    }

    private Optional<Pod> find() {
        return Optional.ofNullable(kubernetes
                .pods()
                .inNamespace(scope.namespace())
                .withName(scope.podName())
                .get());
    }
}
