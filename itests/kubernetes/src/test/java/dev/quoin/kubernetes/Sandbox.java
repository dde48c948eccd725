package dev.quoin.kubernetes;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Turns the containers of one pod into processes. Volumes are directories, and their mount paths are replaced in
 * arguments, as is {@code 0.0.0.0} by the pod's address. An image named {@code quoin} is the built distribution, and one
 * named {@code etcd} is the release of etcd with the tag's minor version.
 */
final class Sandbox {
    /** The flags of the operator whose defaults listen on all addresses. */
    private static final List<String> OPERATOR_LISTENERS =
            List.of("-listen-addr=0.0.0.0:8080", "-restore-listen-addr=0.0.0.0:19999");

    /** Go resolves names only by /etc/hosts, so etcd gets a mount namespace with the tests' file there. */
    private static final String WITH_HOSTS =
            "mount --bind \"$1\" /etc/hosts && mount --bind \"$2\" /etc/nsswitch.conf && shift 2 && exec \"$@\"";

    private final ControlPlane controlPlane;
    private final Path node;
    private final String address;

    /** Why a container cannot start yet; the message is the reason in its status. */
    static final class WaitingException extends Exception {
        private static final long serialVersionUID = 1L;

        WaitingException(String reason) {
            super(reason);
        }
    }

    Sandbox(ControlPlane controlPlane, Path node, String address) {
        this.controlPlane = controlPlane;
        this.node = node;
        this.address = address;
    }

    String address() {
        return address;
    }

    Process start(Pod pod, Container container) throws IOException, WaitingException {
        Map<String, String> variables = new HashMap<>();
        container.getEnv().forEach(variable -> variables.put(variable.getName(), value(pod, variable)));
        Map<String, Path> mounts = new HashMap<>();
        for (VolumeMount mount : container.getVolumeMounts()) {
            mounts.put(mount.getMountPath(), volume(pod, mount.getName()));
        }
        List<String> words = new ArrayList<>(container.getCommand());
        words.addAll(container.getArgs());
        String program = words.remove(0).replaceFirst("^/usr/local/bin/", "");
        if (program.equals("etcd-operator") && (words.isEmpty() || words.get(0).startsWith("-"))) {
            words.addAll(0, OPERATOR_LISTENERS);
        }
        List<String> command = new ArrayList<>(program(container.getImage(), program));
        words.forEach(word -> command.add(localize(expand(word, variables), mounts)));
        variables.replaceAll((name, value) -> localize(value, mounts));
        variables.put("PATH", node.resolve("bin") + ":" + System.getenv("PATH"));
        if (!Objects.equals(pod.getSpec().getAutomountServiceAccountToken(), false)) {
            variables.put("KUBECONFIG", kubeconfig(pod).toString());
        }
        return Programs.start(logName(pod), command, variables);
    }

    static String logName(Pod pod) {
        return pod.getMetadata().getNamespace() + "." + pod.getMetadata().getName();
    }

    private List<String> program(String image, String program) throws WaitingException {
        String name = image.replaceFirst(".*/", "").replaceFirst(":.*", "");
        if (name.equals("quoin") || name.equals("etcd-operator")) {
            return List.of(program.startsWith("/") ? program : Programs.quoin(program));
        }
        if (name.equals("busybox")) {
            return List.of(program);
        }
        String minor = image.replaceFirst(".*:v(\\d+\\.\\d+)\\..*", "$1");
        Path etcd =
                minor.equals("3.4") ? Path.of("/usr/bin/etcd") : Path.of(System.getProperty("peers"), minor, "etcd");
        if (!name.equals("etcd") || !program.equals("etcd") || !Files.isExecutable(etcd)) {
            throw new WaitingException("ImagePullBackOff");
        }
        String hosts = Programs.HOSTS.toString();
        String nsswitch = node.resolve("nsswitch.conf").toString();
        return List.of(
                "unshare",
                "--map-root-user",
                "--mount",
                "sh",
                "-c",
                WITH_HOSTS,
                "sh",
                hosts,
                nsswitch,
                etcd.toString());
    }

    private String value(Pod pod, EnvVar variable) {
        if (variable.getValueFrom() == null) {
            return Objects.requireNonNullElse(variable.getValue(), "");
        }
        String field = variable.getValueFrom().getFieldRef().getFieldPath();
        return switch (field) {
            case "metadata.name" -> pod.getMetadata().getName();
            case "metadata.namespace" -> pod.getMetadata().getNamespace();
            case "status.podIP" -> address;
            default -> pod.getMetadata().getAnnotations().get(field.replaceFirst(".*\\['(.*)']", "$1"));
        };
    }

    private static String expand(String word, Map<String, String> variables) {
        return Pattern.compile("\\$\\((\\w+)\\)")
                .matcher(word)
                .replaceAll(found -> Matcher.quoteReplacement(variables.getOrDefault(found.group(1), found.group())));
    }

    private String localize(String word, Map<String, Path> mounts) {
        for (var mount : mounts.entrySet()) {
            Matcher path = Pattern.compile("(?<=^|=)" + Pattern.quote(mount.getKey()) + "(?=/|$)")
                    .matcher(word);
            if (path.find()) {
                return path.replaceFirst(
                        Matcher.quoteReplacement(mount.getValue().toString()));
            }
        }
        return word.replace("0.0.0.0", address);
    }

    /** The directory of a volume. A Secret is read again at each call. */
    Path volume(Pod pod, String name) throws IOException, WaitingException {
        Volume volume = pod.getSpec().getVolumes().stream()
                .filter(candidate -> candidate.getName().equals(name))
                .findFirst()
                .orElseThrow();
        KubernetesClient client = controlPlane.client();
        String namespace = pod.getMetadata().getNamespace();
        if (volume.getPersistentVolumeClaim() != null) {
            HasMetadata claim = client.persistentVolumeClaims()
                    .inNamespace(namespace)
                    .withName(volume.getPersistentVolumeClaim().getClaimName())
                    .get();
            if (claim == null) {
                throw new WaitingException("ContainerCreating");
            }
            return directory(claim);
        }
        Path directory = Files.createDirectories(directory(pod).resolve(name));
        if (volume.getSecret() != null) {
            Secret secret = client.secrets()
                    .inNamespace(namespace)
                    .withName(volume.getSecret().getSecretName())
                    .get();
            if (secret == null && !Objects.equals(volume.getSecret().getOptional(), true)) {
                throw new WaitingException("ContainerCreating");
            }
            Map<String, String> data = secret == null ? Map.of() : secret.getData();
            for (var entry : data.entrySet()) {
                Path next = Files.write(
                        directory.resolve(".next"), Base64.getDecoder().decode(entry.getValue()));
                Files.move(next, directory.resolve(entry.getKey()), StandardCopyOption.ATOMIC_MOVE);
            }
            try (Stream<Path> files = Files.list(directory)) {
                for (Path file : files.toList()) {
                    if (!data.containsKey(file.getFileName().toString())) {
                        Files.delete(file);
                    }
                }
            }
        }
        return directory;
    }

    private Path directory(HasMetadata object) throws IOException {
        return Files.createDirectories(node.resolve(object.getMetadata().getUid()));
    }

    private Path kubeconfig(Pod pod) throws IOException {
        Path file = directory(pod).resolve("kubeconfig");
        String account = pod.getSpec().getServiceAccountName();
        String namespace = pod.getMetadata().getNamespace();
        controlPlane.writeKubeconfig(
                file,
                controlPlane
                        .kubectl("", "create", "token", account, "-n", namespace, "--duration=24h")
                        .strip());
        return file;
    }
}
