package dev.quoin.operator.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Maps;
import dev.quoin.gocompat.pem.PemBlock;
import dev.quoin.gocompat.x509.PeerCa;
import dev.quoin.operator.model.ClusterSpec;
import dev.quoin.operator.model.EtcdCluster;
import dev.quoin.operator.model.InvalidSpecException;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/**
 * The Secrets with which the operator closes a cluster's peer port: a file from which the members of its own image issue their
 * certificates, or a certificate that any image can use. Like the claims, they have no owner, and outlive the cluster.
 */
record PeerSecrets(ClusterObjects objects, EtcdCluster cluster) {
    static final String CA_KEY = "peer-ca-key.pem";

    static String caKeyName(EtcdCluster cluster) {
        return cluster.getMetadata().getName() + "-peer-ca-key";
    }

    static String certificateName(EtcdCluster cluster) {
        return cluster.getMetadata().getName() + "-peer-certificate";
    }

    /** Makes the Secret that the spec needs from the operator, if that is missing. */
    void ensure(ClusterSpec spec) throws InvalidSpecException {
        String certificate = spec.defaults().peerSecret();
        try {
            if (spec.tls().peerCaKey()) {
                String name = caKeyName(cluster);
                if (isMissing(name, "the key " + CA_KEY + ", from the file " + EtcdContainer.PEER_CA_KEY)) {
                    create(name, Map.of(CA_KEY, PeerCa.create(Instant.now()).text()));
                }
                objects.secret("spec.TLS", name, List.of(CA_KEY));
            } else if (certificate != null
                    && certificate.equals(spec.tls().peerSecret())
                    && isMissing(certificate, "the files in " + EtcdContainer.PEER_TLS)) {
                create(certificate, newCertificate());
            }
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java cannot make an EC key", e);
        }
    }

    /** Throws if it is missing while a member runs, since that would refuse members with a new one. */
    private boolean isMissing(String name, String content) throws InvalidSpecException {
        if (objects.findSecret(name).isPresent()) {
            return false;
        }
        if (objects.labeled(Pod.class).stream()
                .anyMatch(pod -> PodStates.phase(pod).equals("Running"))) {
            throw new InvalidSpecException(
                    "spec.TLS",
                    "Secret " + name + " does not exist; create it again with " + content + " of a running member");
        }
        return true;
    }

    /**
     * The CA signs once, and its key is dropped. The certificate is valid as long as the CA, so that nothing has to renew it.
     *
     * <p>A member dials the first name, and checks a caller's address against the others. The headless Service resolves to the
     * members' addresses in any cluster domain. In the usual one a reverse lookup does too, and is not behind a cached answer.
     */
    private Map<String, String> newCertificate() throws GeneralSecurityException {
        String service =
                cluster.getMetadata().getName() + "." + cluster.getMetadata().getNamespace() + ".svc";
        PeerCa authority = PeerCa.create(Instant.now());
        PeerCa.Issued issued = authority.issue(
                List.of("*." + service, service, "*." + service + ".cluster.local"),
                authority.certificates().getFirst().getNotAfter().toInstant());
        return Map.of(
                "peer.crt", PemBlock.text(issued.chain()),
                "peer.key", PemBlock.text(issued.key()),
                "peer-ca.crt", PemBlock.text(authority.certificates()));
    }

    private void create(String name, Map<String, String> files) {
        objects.create(new SecretBuilder()
                .withMetadata(Labels.unowned(cluster, name).build())
                .addToData(
                        Maps.transformValues(files, text -> Base64.getEncoder().encodeToString(text.getBytes(UTF_8))))
                .build());
    }
}
