package dev.quoin.server.membership;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.Strictness;
import com.google.gson.annotations.SerializedName;
import dev.quoin.api.raft.ConfState;
import dev.quoin.gocompat.json.JsonOutput;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * etcd's JSON forms of members: whole in configuration changes and in the {@code members} bucket, in two parts in the v2
 * tree. Field names and their order, and what is left out when empty, are etcd's.
 */
public final class MembershipJson {

    private static final Gson GSON =
            new GsonBuilder().setStrictness(Strictness.STRICT).create();

    private MembershipJson() {}

    /** The downgrade record of the {@code cluster} bucket: {@code {"target-version":…,"enabled":…}}. */
    static String downgrade(String target, boolean enabled) {
        return object(
                json -> json.field("target-version", target).name("enabled").literal(Boolean.toString(enabled)));
    }

    /** The target version in what {@link #downgrade} wrote; the empty string if no downgrade is enabled. */
    static String downgradeTarget(String text) throws IOException {
        DowngradeFields downgrade = read(text, DowngradeFields.class, "a downgrade");
        return downgrade.enabled() ? Objects.requireNonNullElse(downgrade.target(), "") : "";
    }

    private record DowngradeFields(
            @SerializedName("target-version") @Nullable String target, boolean enabled) {}

    /** A field of the answer to {@code /version}; empty if the answer is malformed. */
    public static Optional<String> versionField(byte[] body, String name) {
        try {
            return Optional.ofNullable(read(new String(body, StandardCharsets.UTF_8), JsonObject.class, "a version")
                            .get(name))
                    .filter(JsonElement::isJsonPrimitive)
                    .map(JsonElement::getAsString);
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** A whole member: {@code {"id":…,"peerURLs":[…],"isLearner"?,"name"?,"clientURLs"?}}. */
    public static String member(ClusterMember member) {
        return object(json -> {
            json.field("id", member.id());
            writeRaftAttributes(json, member);
            writeAttributes(json, member.name(), member.clientUrls());
        });
    }

    /** The context of a change that adds a member. Only Quoin 1.5.0 and later know {@code "beyondLimit":true}, which lifts the limit on learners. */
    public static String addition(ClusterMember member, boolean beyondLimit) {
        String json = member(member);
        return beyondLimit ? json.substring(0, json.length() - 1) + ",\"beyondLimit\":true}" : json;
    }

    /** Members as the peer port's {@code /members} lists them. */
    public static String members(List<ClusterMember> members) {
        return members.stream().map(MembershipJson::member).collect(Collectors.joining(",", "[", "]"));
    }

    /** The attributes that a configuration change sets: {@code {"peerURLs":[…],"isLearner"?}}. */
    public static String raftAttributes(ClusterMember member) {
        return object(json -> writeRaftAttributes(json, member));
    }

    /** The attributes that the member publishes itself: {@code {"name"?,"clientURLs"?}}. */
    public static String attributes(String name, List<String> clientUrls) {
        return object(json -> writeAttributes(json, name, clientUrls));
    }

    /** The context of a configuration change that promotes a learner: {@code {"id":…,"peerURLs":null,"isPromote":true}}. */
    public static String promotion(long id) {
        return object(json -> json.field("id", id)
                .name("peerURLs")
                .literal("null")
                .name("isPromote")
                .literal("true"));
    }

    /** Raft's configuration as the {@code meta} bucket has it: {@code {"voters":[…],"learners"?,…,"auto_leave":…}}. */
    public static String confState(ConfState state) {
        return object(json -> {
            writeIds(json, "voters", state.voters());
            writeIds(json, "learners", state.learners());
            writeIds(json, "voters_outgoing", state.votersOutgoing());
            writeIds(json, "learners_next", state.learnersNext());
            json.name("auto_leave").literal(Boolean.toString(state.autoLeave()));
        });
    }

    /** Reads any of the forms of one member; missing fields stay empty. */
    public static Parsed parse(String text) throws IOException {
        return read(text, Parsed.class, "a member");
    }

    /** Reads what the peer port's {@code /members} answers. */
    public static List<ClusterMember> parseMembers(String text) throws IOException {
        return Arrays.stream(read(text, Parsed[].class, "a list of members"))
                .filter(Objects::nonNull)
                .map(Parsed::member)
                .toList();
    }

    /** The fields of a member. The id is an unsigned 64-bit number. */
    public record Parsed(
            @Nullable BigInteger id,
            @SerializedName("peerURLs") @Nullable List<String> peerUrls,
            @SerializedName("isLearner") boolean learner,
            @SerializedName("isPromote") boolean promote,
            boolean beyondLimit,
            @Nullable String name,
            @SerializedName("clientURLs") @Nullable List<String> clientUrls) {

        public ClusterMember member() {
            return new ClusterMember(
                    id == null ? 0 : id.longValue(),
                    urls(peerUrls),
                    learner,
                    Objects.requireNonNullElse(name, ""),
                    urls(clientUrls));
        }

        private static List<String> urls(@Nullable List<String> urls) {
            return urls == null
                    ? List.of()
                    : urls.stream().filter(Objects::nonNull).toList();
        }
    }

    private static <T> T read(String text, Class<T> type, String what) throws IOException {
        try {
            T value = GSON.fromJson(text, type);
            if (value != null) {
                return value;
            }
        } catch (JsonParseException e) {
            throw new IOException("not " + what + " in JSON: " + text, e);
        }
        throw new IOException("not " + what + " in JSON: " + text);
    }

    private static String object(Consumer<JsonOutput> fields) {
        JsonOutput json = new JsonOutput().begin('{');
        fields.accept(json);
        return new String(json.end('}').take(), StandardCharsets.UTF_8);
    }

    private static void writeRaftAttributes(JsonOutput json, ClusterMember member) {
        json.field("peerURLs", member.peerUrls());
        if (member.learner()) {
            json.name("isLearner").literal("true");
        }
    }

    private static void writeAttributes(JsonOutput json, String name, List<String> clientUrls) {
        if (!name.isEmpty()) {
            json.field("name", name);
        }
        if (!clientUrls.isEmpty()) {
            json.field("clientURLs", clientUrls);
        }
    }

    private static void writeIds(JsonOutput json, String name, List<Long> ids) {
        if (!ids.isEmpty()) {
            json.name(name).begin('[');
            ids.forEach(id -> json.literal(Long.toUnsignedString(id)));
            json.end(']');
        }
    }
}
