package dev.quoin.operator.runtime;

import io.fabric8.kubernetes.api.model.Secret;
import java.io.IOException;
import java.util.Base64;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The keys of a TLS Secret. Where it lacks one of coreos's operator, such as {@code peer.crt}, that of the type
 * {@code kubernetes.io/tls} takes its place.
 */
public enum TlsKeys {
    PEER("peer"),
    SERVER("server"),
    CLIENT("etcd-client");

    /** The key of a Secret that holds only authorities. */
    public static final String CA = "ca.crt";

    private final String prefix;

    TlsKeys(String prefix) {
        this.prefix = prefix;
    }

    /** The keys of {@code kubernetes.io/tls}, by the file name for which each stands. */
    public Map<String, String> standardKeys() {
        return new TreeMap<>(Map.of(prefix + "-ca.crt", CA, prefix + ".crt", "tls.crt", prefix + ".key", "tls.key"));
    }

    /** Returns a copy of the Secret that trusts the authorities of another one in place of its own. */
    public Secret trusting(Secret secret, Secret authorities) throws IOException {
        String bundle =
                authorities.getData() == null ? "" : authorities.getData().getOrDefault(CA, "");
        if (bundle.isEmpty()) {
            throw new IOException("Secret " + authorities.getMetadata().getName() + " has no key " + CA);
        }
        return secret.edit().addToData(prefix + "-ca.crt", bundle).build();
    }

    /** Returns the contents of the three files by name. */
    public Map<String, byte[]> read(Secret secret) throws IOException {
        Map<String, String> data = Objects.requireNonNullElse(secret.getData(), Map.of());
        Map<String, byte[]> files = new TreeMap<>();
        for (var key : standardKeys().entrySet()) {
            String value = data.get(data.containsKey(key.getKey()) ? key.getKey() : key.getValue());
            if (value == null || value.isEmpty()) {
                throw new IOException("Secret " + secret.getMetadata().getName() + " has no key " + key.getKey()
                        + " or " + key.getValue());
            }
            files.put(key.getKey(), Base64.getDecoder().decode(value));
        }
        return files;
    }
}
