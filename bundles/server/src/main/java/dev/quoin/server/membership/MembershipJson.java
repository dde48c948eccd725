package dev.quoin.server.membership;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.Strictness;
import com.google.gson.annotations.SerializedName;
import com.google.gson.stream.JsonWriter;
import dev.quoin.api.raft.ConfState;
import dev.quoin.gocompat.json.GoJson;
import java.io.IOException;
import java.io.StringWriter;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * etcd's JSON forms of members: whole in configuration changes and in the {@code members} bucket, in two parts in the v2
 * tree. Field names and their order, and what is left out when empty, are etcd's.
 */
public final class MembershipJson {

    private static final Gson GSON =
            new GsonBuilder().setStrictness(Strictness.STRICT).create();

    private MembershipJson() {}

    /** Writes one JSON value. */
    @FunctionalInterface
    private interface Body {
        void write(JsonWriter json) throws IOException;
    }

    /** The downgrade record of the {@code cluster} bucket: {@code {"target-version":…,"enabled":…}}. */
    static String downgrade(String target, boolean enabled) {
        return render(json -> json.beginObject()
                .name("target-version")
                .value(target)
                .name("enabled")
                .value(enabled)
                .endObject());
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
        return render(json -> {
            json.beginObject();
            writeMember(json, member);
            json.endObject();
        });
    }

    /** Members as the peer port's {@code /members} lists them. */
    public static String members(List<ClusterMember> members) {
        return render(json -> {
            json.beginArray();
            for (ClusterMember member : members) {
                json.beginObject();
                writeMember(json, member);
                json.endObject();
            }
            json.endArray();
        });
    }

    /** The attributes that a configuration change sets: {@code {"peerURLs":[…],"isLearner"?}}. */
    public static String raftAttributes(ClusterMember member) {
        return render(json -> {
            json.beginObject();
            writeRaftAttributes(json, member);
            json.endObject();
        });
    }

    /** The attributes that the member publishes itself: {@code {"name"?,"clientURLs"?}}. */
    public static String attributes(String name, List<String> clientUrls) {
        return render(json -> {
            json.beginObject();
            writeAttributes(json, name, clientUrls);
            json.endObject();
        });
    }

    /** The context of a configuration change that promotes a learner: {@code {"id":…,"peerURLs":null,"isPromote":true}}. */
    public static String promotion(long id) {
        return render(json -> {
            json.setSerializeNulls(true);
            json.beginObject();
            json.name("id").jsonValue(Long.toUnsignedString(id));
            json.name("peerURLs").nullValue();
            json.name("isPromote").value(true);
            json.endObject();
        });
    }

    /** Raft's configuration as the {@code meta} bucket has it: {@code {"voters":[…],"learners"?,…,"auto_leave":…}}. */
    public static String confState(ConfState state) {
        return render(json -> {
            json.beginObject();
            writeIds(json, "voters", state.voters());
            writeIds(json, "learners", state.learners());
            writeIds(json, "voters_outgoing", state.votersOutgoing());
            writeIds(json, "learners_next", state.learnersNext());
            json.name("auto_leave").value(state.autoLeave());
            json.endObject();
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

    private static String render(Body body) {
        StringWriter text = new StringWriter();
        try (JsonWriter json = new JsonWriter(text)) {
            body.write(json);
        } catch (IOException e) {
            throw new IllegalStateException("a string writer does not fail", e);
        }
        return GoJson.escapeHtml(text.toString());
    }

    private static void writeMember(JsonWriter json, ClusterMember member) throws IOException {
        json.name("id").jsonValue(Long.toUnsignedString(member.id()));
        writeRaftAttributes(json, member);
        writeAttributes(json, member.name(), member.clientUrls());
    }

    private static void writeRaftAttributes(JsonWriter json, ClusterMember member) throws IOException {
        json.name("peerURLs");
        strings(json, member.peerUrls());
        if (member.learner()) {
            json.name("isLearner").value(true);
        }
    }

    private static void writeAttributes(JsonWriter json, String name, List<String> clientUrls) throws IOException {
        if (!name.isEmpty()) {
            json.name("name").value(name);
        }
        if (!clientUrls.isEmpty()) {
            json.name("clientURLs");
            strings(json, clientUrls);
        }
    }

    private static void writeIds(JsonWriter json, String name, List<Long> ids) throws IOException {
        if (ids.isEmpty()) {
            return;
        }
        json.name(name).beginArray();
        for (long id : ids) {
            json.jsonValue(Long.toUnsignedString(id));
        }
        json.endArray();
    }

    private static void strings(JsonWriter json, List<String> values) throws IOException {
        json.beginArray();
        for (String value : values) {
            json.value(value);
        }
        json.endArray();
    }
}
