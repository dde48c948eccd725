package dev.quoin.operator.model;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** Validates {@code spec.pod.volumes} and {@code volumeMounts}. The API server checks the rest in a dry run. */
final class PodVolumes {
    /** The types of the Pod Security level "restricted". The others reach the node's files, or storage outside the namespace. */
    private static final List<String> TYPES = List.of(
            "configMap",
            "csi",
            "downwardAPI",
            "emptyDir",
            "ephemeral",
            "image",
            "persistentVolumeClaim",
            "projected",
            "secret");

    private static final Set<String> RESERVED_NAMES = Set.of(
            "etcd-data",
            "member-peer-tls",
            "member-peer-ca-key",
            "member-server-tls",
            "etcd-client-tls",
            "restore-ticket");
    private static final Pattern RESERVED_PATH = Pattern.compile("/|/(var/etcd|etc/etcdtls)/.*");

    private PodVolumes() {}

    /** Takes the JSON of {@code spec.pod}, which also shows types of volumes that this operator does not know. */
    static void validate(JsonNode pod) throws InvalidSpecException {
        Set<String> names = new HashSet<>();
        for (int i = 0; i < pod.path("volumes").size(); i++) {
            JsonNode volume = pod.path("volumes").path(i);
            String field = "spec.pod.volumes[" + i + "]";
            String name = volume.path("name").asText("");
            if (name.isEmpty() || RESERVED_NAMES.contains(name) || !names.add(name)) {
                throw new InvalidSpecException(
                        field + ".name",
                        name.isEmpty() ? "is required" : name + " is already in use; choose another name");
            }
            for (var property : volume.properties()) {
                String type = property.getKey();
                if (!type.equals("name") && !TYPES.contains(type)) {
                    throw new InvalidSpecException(
                            field + "." + type, "is not allowed; use one of " + String.join(", ", TYPES));
                }
            }
        }
        for (int i = 0; i < pod.path("volumeMounts").size(); i++) {
            JsonNode mount = pod.path("volumeMounts").path(i);
            String field = "spec.pod.volumeMounts[" + i + "]";
            if (!names.contains(mount.path("name").asText(""))) {
                throw new InvalidSpecException(field + ".name", "must name one of spec.pod.volumes");
            }
            String path = (mount.path("mountPath").asText("") + "/").replaceAll("/+", "/");
            if (!path.startsWith("/")
                    || path.contains("/./")
                    || path.contains("/../")
                    || RESERVED_PATH.matcher(path).matches()) {
                throw new InvalidSpecException(
                        field + ".mountPath", "must be an absolute path outside /var/etcd and /etc/etcdtls");
            }
        }
    }
}
