package dev.quoin.operator.cluster;

import dev.quoin.operator.model.ClusterSpec;
import dev.quoin.operator.model.EtcdCluster;
import dev.quoin.operator.runtime.TlsKeys;
import io.fabric8.kubernetes.api.model.KeyToPath;
import io.fabric8.kubernetes.api.model.KeyToPathBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.ProjectedVolumeSourceBuilder;
import io.fabric8.kubernetes.api.model.SecretProjection;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.VolumeMountBuilder;
import io.fabric8.kubernetes.api.model.VolumeProjection;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Builds the volumes of a member's pod, and their mounts in its container. */
final class MemberVolumes {
    private static final String PEER = "member-peer-tls";
    private static final String PEER_CA_KEY = "member-peer-ca-key";
    private static final String SERVER = "member-server-tls";
    private static final String CLIENT = "etcd-client-tls";
    private static final String OPERATOR_TLS = "/etc/etcdtls/operator/etcd-tls";

    private final List<Volume> volumes = new ArrayList<>();
    private final List<VolumeMount> mounts = new ArrayList<>();

    /** Without a claim the data is in an emptyDir. */
    MemberVolumes(EtcdCluster cluster, ClusterSpec spec, @Nullable String claim, boolean readOnlyRoot) {
        VolumeBuilder data = new VolumeBuilder().withName(MemberPods.DATA_VOLUME);
        volumes.add((claim != null
                        ? data.withNewPersistentVolumeClaim(claim, null)
                        : data.withNewEmptyDir().endEmptyDir())
                .build());
        mounts.add(mount(MemberPods.DATA_VOLUME, MemberPods.DATA_MOUNT));
        addSecret(PEER, spec.tls().peerSecret(), spec.tls().peerCaSecret(), TlsKeys.PEER, EtcdContainer.PEER_TLS);
        if (spec.tls().peerCaKey()) {
            volumes.add(new VolumeBuilder()
                    .withName(PEER_CA_KEY)
                    .withNewSecret()
                    .withSecretName(PeerSecrets.caKeyName(cluster))
                    .endSecret()
                    .build());
            mounts.add(mount(PEER_CA_KEY, EtcdContainer.PEER_TLS));
        }
        addSecret(
                SERVER,
                spec.tls().serverSecret(),
                spec.tls().clientCaSecret(),
                TlsKeys.SERVER,
                EtcdContainer.SERVER_TLS);
        // No member reads it, but scripts for coreos's operator run etcdctl with it.
        if (!spec.tls().omitOperatorSecret()) {
            addSecret(CLIENT, spec.tls().operatorSecret(), spec.tls().clientCaSecret(), TlsKeys.CLIENT, OPERATOR_TLS);
        }
        volumes.addAll(Objects.requireNonNullElse(spec.pod().volumes(), List.of()));
        mounts.addAll(Objects.requireNonNullElse(spec.pod().volumeMounts(), List.of()));
        if (readOnlyRoot
                && mounts.stream().noneMatch(mount -> mount.getMountPath().equals("/tmp"))) {
            // Not an emptyDir, for which "kubectl drain" wants a flag.
            mounts.add(mount(MemberPods.DATA_VOLUME, "/tmp")
                    .edit()
                    .withSubPath("tmp")
                    .build());
        }
    }

    List<Volume> volumes() {
        return volumes;
    }

    List<VolumeMount> mounts() {
        return mounts;
    }

    /** The Secrets that a pod was created with, also by an earlier operator. */
    static ClusterSpec.Tls secretsOf(Pod pod) {
        String omitted = Labels.annotation(pod, Labels.OPERATOR_SECRET);
        return new ClusterSpec.Tls(
                secretOf(pod, PEER),
                secretOf(pod, SERVER),
                omitted.isEmpty() ? secretOf(pod, CLIENT) : omitted,
                caSecretOf(pod, PEER),
                caSecretOf(pod, SERVER),
                !omitted.isEmpty(),
                secretOf(pod, PEER_CA_KEY) != null);
    }

    private static @Nullable String caSecretOf(Pod pod, String name) {
        return pod.getSpec().getVolumes().stream()
                .filter(volume -> name.equals(volume.getName()) && volume.getProjected() != null)
                .flatMap(volume -> volume.getProjected().getSources().stream())
                .map(VolumeProjection::getSecret)
                .filter(secret -> secret != null && secret.getItems().equals(bundleItems()))
                .map(SecretProjection::getName)
                .findFirst()
                .orElse(null);
    }

    /** Only this key of a CA Secret is mounted, since it may also hold the authority's private key. */
    private static List<KeyToPath> bundleItems() {
        return List.of(new KeyToPathBuilder()
                .withKey(TlsKeys.CA)
                .withPath(EtcdContainer.CA_BUNDLE)
                .build());
    }

    private static @Nullable String secretOf(Pod pod, String name) {
        return pod.getSpec().getVolumes().stream()
                .filter(volume -> name.equals(volume.getName()))
                .findFirst()
                .map(volume -> volume.getSecret() != null
                        ? volume.getSecret().getSecretName()
                        : volume.getProjected().getSources().get(0).getSecret().getName())
                .orElse(null);
    }

    /**
     * Projects the Secret twice, so that the files have the same names with either set of keys. The kubelet skips the missing
     * keys of the optional source, and lets the later source win.
     */
    private void addSecret(
            String volume, @Nullable String secret, @Nullable String caSecret, TlsKeys keys, String path) {
        if (secret == null) {
            return;
        }
        List<KeyToPath> renamed = new ArrayList<>();
        keys.standardKeys()
                .forEach((file, key) -> renamed.add(
                        new KeyToPathBuilder().withKey(key).withPath(file).build()));
        ProjectedVolumeSourceBuilder files = new ProjectedVolumeSourceBuilder()
                .addNewSource()
                .withSecret(new SecretProjection(renamed, secret, true))
                .endSource()
                .addNewSource()
                .withSecret(new SecretProjection(List.of(), secret, false))
                .endSource();
        if (caSecret != null) {
            files.addNewSource()
                    .withSecret(new SecretProjection(bundleItems(), caSecret, false))
                    .endSource();
        }
        volumes.add(new VolumeBuilder()
                .withName(volume)
                .withProjected(files.build())
                .build());
        mounts.add(mount(volume, path));
    }

    private static VolumeMount mount(String volume, String path) {
        return new VolumeMountBuilder().withName(volume).withMountPath(path).build();
    }
}
