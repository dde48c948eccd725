package dev.quoin.v2.auth;

import dev.quoin.gocompat.json.JsonOutput;
import dev.quoin.v2.http.HttpError;
import dev.quoin.v2.http.JsonInput;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Key patterns that may be read and written. Null and empty lists both grant nothing; etcd's JSON tells them apart. */
record Permissions(@Nullable List<String> read, @Nullable List<String> write) {

    static final Permissions NONE = new Permissions(null, null);
    static final Permissions ALL = new Permissions(List.of("/*"), List.of("/*"));

    static final JsonInput.Fields FIELDS = new JsonInput.Fields(
            List.of(), List.of(), Map.of("kv", new JsonInput.Fields(List.of(), List.of("read", "write"), Map.of())));

    static @Nullable Permissions parse(@Nullable JsonInput json) {
        if (json == null) {
            return null;
        }
        JsonInput kv = json.object("kv");
        return kv == null ? NONE : new Permissions(kv.texts("read"), kv.texts("write"));
    }

    static boolean isEmpty(@Nullable Permissions permissions) {
        return permissions == null
                || (orEmpty(permissions.read).isEmpty()
                        && orEmpty(permissions.write).isEmpty());
    }

    static List<String> orEmpty(@Nullable List<String> list) {
        return list == null ? List.of() : list;
    }

    /** A pattern is a key, or a prefix followed by {@code *}; only the latter permits a recursive request. */
    boolean allows(String key, boolean writes, boolean recursive) {
        for (String pattern : orEmpty(writes ? write : read)) {
            boolean matches = pattern.endsWith("*")
                    ? key.regionMatches(0, pattern, 0, pattern.length() - 1)
                    : !recursive && !pattern.isEmpty() && pattern.equals(key);
            if (matches) {
                return true;
            }
        }
        return false;
    }

    Permissions grant(@Nullable Permissions more) throws HttpError {
        return more == null ? this : new Permissions(with(read, more.read, "read"), with(write, more.write, "write"));
    }

    Permissions revoke(@Nullable Permissions less) {
        return less == null ? this : new Permissions(without(read, less.read), without(write, less.write));
    }

    void write(JsonOutput json, String name) {
        json.name(name).begin('{').name("kv").begin('{');
        json.field("read", read).field("write", write).end('}').end('}');
    }

    private static List<String> with(@Nullable List<String> present, @Nullable List<String> added, String kind)
            throws HttpError {
        Set<String> all = new TreeSet<>(orEmpty(present));
        for (String pattern : orEmpty(added)) {
            if (!all.add(pattern)) {
                throw new HttpError(409, "auth: Granting duplicate " + kind + " permission " + pattern);
            }
        }
        return List.copyOf(all);
    }

    private static List<String> without(@Nullable List<String> present, @Nullable List<String> removed) {
        Set<String> all = new TreeSet<>(orEmpty(present));
        orEmpty(removed).forEach(all::remove);
        return List.copyOf(all);
    }
}
