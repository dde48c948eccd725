package dev.quoin.operator.runtime;

import dev.quoin.os.Text;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.util.Base64;

/** The texts in a Secret that a field of a spec names. Errors name the field, and never quote a value. */
public final class SecretData {
    private final Secret secret;
    private final String field;

    public SecretData(Secret secret, String field) {
        this.secret = secret;
        this.field = field;
    }

    public static SecretData read(KubernetesClient kubernetes, String namespace, String name, String field)
            throws AbsentException {
        Secret secret =
                kubernetes.secrets().inNamespace(namespace).withName(name).get();
        if (secret == null) {
            throw new AbsentException(field, "Secret", name);
        }
        return new SecretData(secret, field);
    }

    public Secret secret() {
        return secret;
    }

    /** Empty if the key is missing. Editors and {@code echo} add byte order marks and line ends, which are dropped. */
    public String optional(String key) throws IOException {
        String value = secret.getData() == null ? "" : secret.getData().getOrDefault(key, "");
        try {
            return Text.decode(Base64.getDecoder().decode(value)).strip();
        } catch (IOException e) {
            throw problem("has an unreadable key " + key + ": " + e.getMessage());
        }
    }

    public String required(String key) throws IOException {
        if (optional(key).isEmpty()) {
            throw problem("has no key " + key);
        }
        return optional(key);
    }

    public IOException problem(String text) {
        return new IOException(field + ": Secret " + secret.getMetadata().getName() + " " + text);
    }
}
