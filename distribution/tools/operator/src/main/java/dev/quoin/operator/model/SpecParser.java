package dev.quoin.operator.model;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimSpec;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads and validates the spec of an EtcdCluster. */
final class SpecParser {
    private static final int SIZE_MAX = 9;
    private static final long SECONDS_MAX = 366L * 24 * 3600;
    private static final long DEFAULT_UNHEALTHY_SECONDS = 120;
    private static final long DEFAULT_STARTUP_SECONDS = 1800;
    private static final String DEFAULT_REPOSITORY = "quay.io/coreos/etcd";
    private static final String DEFAULT_VERSION = "3.2.13";
    private static final Pattern VERSION = Pattern.compile("\\d{1,4}\\.\\d{1,4}\\.\\d{1,6}(-[\\w.-]{1,100})?");
    private static final Pattern REPOSITORY = Pattern.compile("([\\w.-]+(:\\d+)?/)?[a-z0-9][a-z0-9._/-]{0,254}");
    private static final Pattern IMAGE = Pattern.compile(
            REPOSITORY + "(:(?<tag>\\w[\\w.-]{0,127}))?(@(?<digest>sha256:[0-9a-f]{64}|sha512:[0-9a-f]{128}))?");
    /** The algorithm and twelve digits, as container tools abbreviate a digest. */
    private static final int SHORT_DIGEST_LENGTH = 19;

    private static final String LEVEL_FIELD = "spec.compatibilityLevel";
    private static final Pattern SECRET = Pattern.compile("[a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?");

    /** etcd refuses to start if both a flag and its variable are set, and ignores all flags beside a config file. */
    private static final Set<String> RESERVED_VARIABLES = Set.of(
            "ETCD_NAME",
            "ETCD_DATA_DIR",
            "ETCD_CONFIG_FILE",
            "ETCD_LISTEN_PEER_URLS",
            "ETCD_LISTEN_CLIENT_URLS",
            "ETCD_ADVERTISE_CLIENT_URLS",
            "ETCD_INITIAL_ADVERTISE_PEER_URLS",
            "ETCD_INITIAL_CLUSTER",
            "ETCD_INITIAL_CLUSTER_STATE",
            "ETCD_INITIAL_CLUSTER_TOKEN",
            "ETCD_FORCE_NEW_CLUSTER");

    private static final ObjectMapper MAPPER = new ObjectMapper()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES, DeserializationFeature.ACCEPT_FLOAT_AS_INT);

    record Spec(
            int size,
            @Nullable String repository,
            @Nullable String version,
            @Nullable String image,
            @Nullable String compatibilityLevel,
            boolean paused,
            @JsonProperty("TLS") @JsonAlias("tls") @Nullable TlsPolicy tls,
            @Nullable PodPolicy pod,
            @Nullable Boolean disruptionBudget,
            @Nullable Long unhealthyTimeoutInSecond,
            @Nullable Long startupTimeoutInSecond,
            @Nullable Defragmentation defragmentation,
            @Nullable String clientAuthSecret,
            @Nullable Deployments deployments) {}

    record TlsPolicy(@JsonProperty("static") @Nullable StaticTls secrets) {}

    record StaticTls(
            @Nullable MemberSecrets member,
            @Nullable String operatorSecret,
            @Nullable String peerCASecret,
            @Nullable String clientCASecret,
            @Nullable Boolean mountOperatorSecret) {}

    record MemberSecrets(
            @Nullable String peerSecret, @Nullable String serverSecret) {}

    record Defragmentation(
            @Nullable String schedule, @Nullable Long intervalInSecond) {}

    private SpecParser() {}

    static ClusterSpec parse(@Nullable JsonNode json, Defaults defaults) throws InvalidSpecException {
        if (json == null || !json.isObject()) {
            throw new InvalidSpecException("spec", "is required");
        }
        Spec spec = bind(json, Spec.class);
        if (spec.size() < 1 || spec.size() > SIZE_MAX) {
            throw new InvalidSpecException("spec.size", "must be between 1 and " + SIZE_MAX + ", not " + spec.size());
        }
        MemberImage members = image(spec, ClusterSpec.namesImage(json) ? spec.image() : defaults.image());
        PodPolicy pod = spec.pod() == null ? bind(MAPPER.createObjectNode(), PodPolicy.class) : spec.pod();
        validate(pod);
        PodVolumes.validate(json.path("pod"));
        String level = orDefault(spec.compatibilityLevel(), "");
        if (!level.isEmpty()) {
            validateLevel(level, pod);
            members = new MemberImage(members.reference(), members.version(), level);
        }
        long timeout = Objects.requireNonNullElse(spec.unhealthyTimeoutInSecond(), DEFAULT_UNHEALTHY_SECONDS);
        long startup = Objects.requireNonNullElse(spec.startupTimeoutInSecond(), DEFAULT_STARTUP_SECONDS);
        return new ClusterSpec(
                spec.size(),
                members,
                level.isEmpty() ? "spec.version" : LEVEL_FIELD,
                spec.paused(),
                tls(spec.tls() == null ? null : spec.tls().secrets(), defaults),
                defaults.fill(pod),
                !Objects.equals(spec.disruptionBudget(), false),
                seconds("spec.unhealthyTimeoutInSecond", timeout, 1),
                Math.max(timeout, seconds("spec.startupTimeoutInSecond", startup, 1)),
                schedule(spec.defragmentation()),
                secret("spec.clientAuthSecret", spec.clientAuthSecret()),
                spec.deployments() == null ? List.of() : spec.deployments().variables(pod),
                defaults);
    }

    /** With the level that {@code spec.version} stands for. The tag of {@code spec.image} stands for none. */
    private static MemberImage image(Spec spec, @Nullable String whole) throws InvalidSpecException {
        String repository = orDefault(spec.repository(), DEFAULT_REPOSITORY);
        if (!REPOSITORY.matcher(repository).matches()) {
            throw new InvalidSpecException(
                    "spec.repository", "must be an image name without a tag or digest; spec.image takes those");
        }
        String version = orDefault(spec.version(), DEFAULT_VERSION).replaceFirst("^v", "");
        if (!VERSION.matcher(version).matches()) {
            throw new InvalidSpecException("spec.version", "must be a version such as 3.5.33");
        }
        String image = orDefault(whole, "");
        if (image.isEmpty()) {
            return new MemberImage(repository + ":v" + version, version, MemberImage.levelOf(version));
        }
        Matcher parts = IMAGE.matcher(image);
        if (!parts.matches() || (parts.group("tag") == null && parts.group("digest") == null)) {
            throw new InvalidSpecException(
                    "spec.image", "must be NAME:TAG, NAME@sha256:DIGEST or NAME:TAG@sha256:DIGEST");
        }
        if (!orDefault(spec.version(), "").isEmpty()
                && MemberImage.minorOf(version).isPresent()) {
            return new MemberImage(image, version, MemberImage.levelOf(version));
        }
        String shown = parts.group("tag") == null
                ? parts.group("digest").substring(0, SHORT_DIGEST_LENGTH)
                : parts.group("tag").replaceFirst("^v(?=\\d)", "");
        return new MemberImage(image, shown, MemberImage.NO_LEVEL);
    }

    private static void validateLevel(String level, PodPolicy pod) throws InvalidSpecException {
        if (!MemberImage.isQuoinLevel(level)) {
            throw new InvalidSpecException(LEVEL_FIELD, "must be 3.3, 3.4, 3.5, 3.6 or 3.7");
        }
        List<EnvVar> variables = Objects.requireNonNullElse(pod.etcdEnv(), List.of());
        if (variables.stream().anyMatch(variable -> "ETCD_COMPATIBILITY_LEVEL".equals(variable.getName()))) {
            throw new InvalidSpecException(
                    LEVEL_FIELD, "cannot be combined with ETCD_COMPATIBILITY_LEVEL in spec.pod.etcdEnv");
        }
    }

    private static <T> T bind(JsonNode json, Class<T> type) throws InvalidSpecException {
        try {
            return MAPPER.treeToValue(json, type);
        } catch (JsonProcessingException e) {
            StringBuilder path = new StringBuilder("spec");
            if (e instanceof JsonMappingException mapping) {
                for (JsonMappingException.Reference part : mapping.getPath()) {
                    path.append(part.getFieldName() == null ? "[" + part.getIndex() + "]" : "." + part.getFieldName());
                }
            }
            throw new InvalidSpecException(
                    path.toString(), "has a value of the wrong type; see kubectl explain etcdcluster.spec");
        }
    }

    private static String orDefault(@Nullable String value, String fallback) {
        return value == null || value.isEmpty() ? fallback : value;
    }

    private static long seconds(String field, long value, long min) throws InvalidSpecException {
        if (value < min || value > SECONDS_MAX) {
            throw new InvalidSpecException(field, "must be between " + min + " and " + SECONDS_MAX + ", not " + value);
        }
        return value;
    }

    private static ClusterSpec.Tls tls(@Nullable StaticTls secrets, Defaults defaults) throws InvalidSpecException {
        StaticTls given = secrets == null ? new StaticTls(null, null, null, null, null) : secrets;
        MemberSecrets member = given.member() == null ? new MemberSecrets(null, null) : given.member();
        String named = secret("spec.TLS.static.member.peerSecret", member.peerSecret());
        String peer = named == null ? defaults.peerSecret() : named;
        String server = secret("spec.TLS.static.member.serverSecret", member.serverSecret());
        String operator = secret("spec.TLS.static.operatorSecret", given.operatorSecret());
        if (server != null && operator == null) {
            throw new InvalidSpecException("spec.TLS.static.operatorSecret", "is required with member.serverSecret");
        }
        if (server == null && operator != null) {
            throw new InvalidSpecException("spec.TLS.static.member.serverSecret", "is required with operatorSecret");
        }
        String peerCa = secret("spec.TLS.static.peerCASecret", given.peerCASecret());
        String clientCa = secret("spec.TLS.static.clientCASecret", given.clientCASecret());
        if (peer == null && peerCa != null) {
            throw new InvalidSpecException("spec.TLS.static.member.peerSecret", "is required with peerCASecret");
        }
        if (server == null && clientCa != null) {
            throw new InvalidSpecException("spec.TLS.static.member.serverSecret", "is required with clientCASecret");
        }
        boolean omitted = operator != null
                && !Objects.requireNonNullElse(given.mountOperatorSecret(), !defaults.omitOperatorSecret());
        return new ClusterSpec.Tls(
                peer, server, operator, peerCa, clientCa, omitted, peer == null && defaults.peerCaKey());
    }

    private static @Nullable String secret(String field, @Nullable String name) throws InvalidSpecException {
        if (name == null || name.isEmpty()) {
            return null;
        }
        if (!SECRET.matcher(name).matches()) {
            throw new InvalidSpecException(field, "is not a valid name of a Secret");
        }
        return name;
    }

    private static void validate(PodPolicy pod) throws InvalidSpecException {
        Map<String, String> labels = Objects.requireNonNullElse(pod.labels(), Map.of());
        for (String label : labels.keySet()) {
            if (label.equals("app") || label.startsWith("etcd_")) {
                throw new InvalidSpecException(
                        "spec.pod.labels",
                        "the label " + label + " is reserved for the operator; use a name other than app and etcd_*");
            }
        }
        List<EnvVar> variables = Objects.requireNonNullElse(pod.etcdEnv(), List.of());
        for (int i = 0; i < variables.size(); i++) {
            String field = "spec.pod.etcdEnv[" + i + "].name";
            String name = variables.get(i) == null ? null : variables.get(i).getName();
            if (name == null || name.isEmpty()) {
                throw new InvalidSpecException(field, "is required");
            }
            if (RESERVED_VARIABLES.contains(name)) {
                throw new InvalidSpecException(
                        field, name + " conflicts with the flags that the operator sets; remove it");
            }
        }
        if (pod.dnsTimeoutInSecond() != null) {
            seconds("spec.pod.DNSTimeoutInSecond", pod.dnsTimeoutInSecond(), 0);
        }
        PersistentVolumeClaimSpec claim = pod.persistentVolumeClaimSpec();
        if (claim != null
                && (claim.getResources() == null
                        || claim.getResources().getRequests() == null
                        || !claim.getResources().getRequests().containsKey("storage"))) {
            throw new InvalidSpecException(
                    "spec.pod.persistentVolumeClaimSpec.resources.requests.storage", "is required");
        }
    }

    private static @Nullable Schedule schedule(@Nullable Defragmentation given) throws InvalidSpecException {
        if (given == null) {
            return null;
        }
        if (given.schedule() == null && given.intervalInSecond() != null) {
            return Schedule.every(seconds("spec.defragmentation.intervalInSecond", given.intervalInSecond(), 1));
        }
        if (given.schedule() == null || given.intervalInSecond() != null) {
            throw new InvalidSpecException("spec.defragmentation", "set either schedule or intervalInSecond");
        }
        try {
            Schedule schedule = Schedule.cron(given.schedule());
            if (!schedule.next(Instant.EPOCH).equals(Instant.MAX)) {
                return schedule;
            }
        } catch (RuntimeException e) {
            throw new InvalidSpecException(
                    "spec.defragmentation.schedule",
                    "must be five cron fields such as \"0 3 * * *\": " + e.getMessage());
        }
        throw new InvalidSpecException("spec.defragmentation.schedule", "matches no date; check its day and month");
    }
}
