package dev.quoin.limits;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import dev.quoin.api.filter.RequestFilter;
import dev.quoin.rpc.mvccpb.KeyValue;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The limits as the cluster stores them: one key for each prefix and user, with a JSON object. A maximum of 0 means none.
 *
 * @param users with the default for each maximum that a user's key does not name
 * @param defaults for each other user; null if there is none
 */
record StoredLimits(
        Map<ByteString, Size> prefixes,
        Map<String, OfUser> users,
        @Nullable OfUser defaults) {
    static final StoredLimits NONE = new StoredLimits(Map.of(), Map.of(), null);
    static final ByteString KEYS = ByteString.copyFromUtf8(RequestFilter.SETTINGS_PREFIX + "limits/");
    static final int COUNT_MAX = 1_000;

    private static final ByteString PREFIXES = KEYS.concat(ByteString.copyFromUtf8("prefixes/"));
    private static final ByteString USERS = KEYS.concat(ByteString.copyFromUtf8("users/"));
    private static final ByteString DEFAULT = KEYS.concat(ByteString.copyFromUtf8("default"));

    /** Of a limit's key, and of its value. */
    private static final int BYTES_MAX = 1_024;

    record OfUser(long requestsPerSecond, long watchers) {}

    boolean isEmpty() {
        return prefixes.isEmpty() && users.isEmpty() && defaults == null;
    }

    /** Null if the user is not limited. The default leaves out root, and so everyone while authentication is disabled. */
    @Nullable
    OfUser of(String user, boolean isRoot) {
        OfUser own = users.get(user);
        return own != null || isRoot || user.isEmpty() ? own : defaults;
    }

    /** As much of a stored key and its value as {@link #of} needs, because all of them are held in memory. */
    static KeyValue shortened(KeyValue limit) {
        return KeyValue.newBuilder()
                .setKey(start(limit.getKey()))
                .setValue(start(limit.getValue()))
                .setLease(limit.getLease())
                .build();
    }

    /** A copy: a substring would keep the whole. */
    private static ByteString start(ByteString whole) {
        return ByteString.copyFrom(
                whole.substring(0, Math.min(whole.size(), BYTES_MAX + 1)).toByteArray());
    }

    /**
     * @param stored in the order of their keys, in which the default comes before the users
     * @param ignored receives a message for each key that is not a valid limit
     */
    static StoredLimits of(List<KeyValue> stored, Consumer<String> ignored) {
        Map<ByteString, Size> prefixes = new LinkedHashMap<>();
        Map<String, OfUser> users = new LinkedHashMap<>();
        OfUser defaults = null;
        for (KeyValue limit : stored) {
            ByteString key = limit.getKey();
            try {
                if (prefixes.size() + users.size() == COUNT_MAX) {
                    throw new IllegalArgumentException(
                            "there are more than " + COUNT_MAX + " limits; remove one with 'quoin limit remove'");
                } else if (limit.getLease() != 0) {
                    throw new IllegalArgumentException(
                            "the key has a lease, which others may revoke; put it again without a lease");
                } else if (key.size() > BYTES_MAX) {
                    throw new IllegalArgumentException("the key is longer than " + BYTES_MAX + " bytes");
                } else if (key.startsWith(PREFIXES) && key.size() > PREFIXES.size()) {
                    JsonObject json = parse(limit.getValue(), Set.of("keys", "bytes"));
                    prefixes.put(
                            key.substring(PREFIXES.size()),
                            new Size(number(json, "keys", 0), number(json, "bytes", 0)));
                } else if (key.startsWith(USERS) && key.size() > USERS.size()) {
                    users.put(key.substring(USERS.size()).toStringUtf8(), ofUser(limit.getValue(), defaults));
                } else if (key.equals(DEFAULT)) {
                    defaults = ofUser(limit.getValue(), null);
                } else {
                    throw new IllegalArgumentException(
                            "the key names no prefix and no user; delete it, and use 'quoin limit set'");
                }
            } catch (IllegalArgumentException e) {
                ignored.accept(Refusals.quoted(key) + ": " + e.getMessage());
            }
        }
        return new StoredLimits(prefixes, users, defaults);
    }

    private static OfUser ofUser(ByteString value, @Nullable OfUser defaults) {
        JsonObject json = parse(value, Set.of("requestsPerSecond", "watchers"));
        return new OfUser(
                number(json, "requestsPerSecond", defaults == null ? 0 : defaults.requestsPerSecond),
                number(json, "watchers", defaults == null ? 0 : defaults.watchers));
    }

    private static JsonObject parse(ByteString value, Set<String> names) {
        String expected = "the value must be a JSON object with "
                + String.join(" or ", names.stream().sorted().toList());
        try {
            if (value.size() <= BYTES_MAX
                    && JsonParser.parseString(value.toStringUtf8()) instanceof JsonObject json
                    && names.containsAll(json.keySet())) {
                return json;
            }
        } catch (JsonParseException e) {
            throw new IllegalArgumentException(expected, e);
        }
        throw new IllegalArgumentException(expected);
    }

    private static long number(JsonObject json, String name, long otherwise) {
        String text = json.has(name) ? json.get(name).toString() : Long.toString(otherwise);
        if (!text.matches("[0-9]{1,18}")) {
            throw new IllegalArgumentException(name + " must be a whole number that is not negative");
        }
        return Long.parseLong(text);
    }
}
