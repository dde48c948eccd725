package dev.quoin.operator.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.EnvVar;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A validated spec with defaults filled in.
 *
 * @param levelField the field of the spec that set the level of {@code members}, for messages
 * @param unhealthyTimeoutInSecond how long a member may be unhealthy before it is replaced
 * @param startupTimeoutInSecond the same for a member that is starting; never less
 * @param authSecret the Secret with the operator's user name and password
 * @param deployVariables the variables that {@code spec.deployments} stands for
 * @param defaults those that were filled in
 */
public record ClusterSpec(
        int size,
        MemberImage members,
        String levelField,
        boolean paused,
        Tls tls,
        PodPolicy pod,
        boolean disruptionBudget,
        long unhealthyTimeoutInSecond,
        long startupTimeoutInSecond,
        @Nullable Schedule defragmentation,
        @Nullable String authSecret,
        List<EnvVar> deployVariables,
        Defaults defaults) {

    /**
     * Names of the Secrets for static TLS; null where a connection is not encrypted. Its JSON is part of the digest of a member's
     * template, so a field that earlier releases lack is left out while it is not used.
     *
     * @param peerCaSecret replaces the authorities in the peer Secret
     * @param clientCaSecret replaces those in the server's and the operator's Secret
     * @param omitOperatorSecret whether the members' pods do without the operator's Secret
     * @param peerCaKey whether the members issue their own peer certificates, in place of a peer Secret
     */
    public record Tls(
            @Nullable String peerSecret,
            @Nullable String serverSecret,
            @Nullable String operatorSecret,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            String peerCaSecret,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            String clientCaSecret,

            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean omitOperatorSecret,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean peerCaKey) {
        public static final Tls NONE = new Tls(null, null, null, null, null, false, false);

        public boolean peer() {
            return peerSecret != null || peerCaKey;
        }

        public boolean client() {
            return serverSecret != null;
        }

        /** The form of {@link ClusterStatus#tls}. */
        public String mode() {
            if (peer()) {
                return client() ? "peer,client" : "peer";
            }
            return client() ? "client" : "none";
        }
    }

    public static ClusterSpec parse(@Nullable JsonNode spec, Defaults defaults) throws InvalidSpecException {
        return SpecParser.parse(spec, defaults);
    }

    /** Whether the spec has an image, a repository or a version. */
    public static boolean namesImage(JsonNode spec) {
        return Stream.of("image", "repository", "version")
                .anyMatch(field -> !spec.path(field).asText("").isEmpty());
    }

    public String image() {
        return members.reference();
    }

    public String version() {
        return members.version();
    }

    /** Returns the literal value of a variable in {@code spec.pod.etcdEnv}, or the empty string. */
    public String variable(String name) {
        return Stream.<List<EnvVar>>ofNullable(pod.etcdEnv())
                .flatMap(List::stream)
                .filter(it -> name.equals(it.getName()))
                .map(it -> Objects.requireNonNullElse(it.getValue(), ""))
                .reduce("", (earlier, later) -> later);
    }

    /** Returns this spec with those fields of another one from which members are built. */
    public ClusterSpec withMembersOf(ClusterSpec other) {
        return new ClusterSpec(
                size,
                other.members,
                other.levelField,
                paused,
                other.tls,
                other.pod,
                disruptionBudget,
                unhealthyTimeoutInSecond,
                startupTimeoutInSecond,
                defragmentation,
                authSecret,
                other.deployVariables,
                defaults);
    }
}
