package dev.quoin.operator.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.gocompat.x509.PeerCa;
import dev.quoin.operator.model.EtcdCluster;
import dev.quoin.operator.model.InvalidSpecException;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.Base64;
import java.util.List;

/** The Secret with the file from which members issue their peer certificates. Like the claims, it has no owner, and outlives the cluster. */
final class PeerCaKeySecret {
    static final String KEY = "peer-ca-key.pem";

    private PeerCaKeySecret() {}

    static String name(EtcdCluster cluster) {
        return cluster.getMetadata().getName() + "-peer-ca-key";
    }

    /** Makes the Secret if it is missing, unless a member runs: those with another file would refuse that one. */
    static void ensure(ClusterObjects objects, EtcdCluster cluster) throws InvalidSpecException {
        String name = name(cluster);
        if (objects.findSecret(name).isPresent()) {
            objects.secret("spec.TLS", name, List.of(KEY));
            return;
        }
        if (objects.labeled(Pod.class).stream()
                .anyMatch(pod -> PodStates.phase(pod).equals("Running"))) {
            throw new InvalidSpecException(
                    "spec.TLS",
                    "Secret " + name + " does not exist; create it again with the key " + KEY + ", from the file "
                            + EtcdContainer.PEER_CA_KEY + " of a running member");
        }
        objects.create(new SecretBuilder()
                .withMetadata(Labels.unowned(cluster, name).build())
                .addToData(KEY, Base64.getEncoder().encodeToString(newFile().getBytes(UTF_8)))
                .build());
    }

    private static String newFile() {
        try {
            return PeerCa.create(Instant.now()).text();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java cannot make an EC key", e);
        }
    }
}
