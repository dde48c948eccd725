package dev.quoin.v2.auth;

import dev.quoin.gocompat.json.JsonOutput;
import dev.quoin.v2.http.JsonInput;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A role as it is stored, or as a request changes it. */
record Role(
        String name,
        Permissions permissions,
        @Nullable Permissions grant,
        @Nullable Permissions revoke) {

    /** May do everything; built in. */
    static final Role ROOT = new Role("root", Permissions.ALL, null, null);

    /** The role of requests without credentials, as enabling authentication creates it. etcd gives it all permissions. */
    static final Role GUEST = new Role("guest", new Permissions(List.of(), List.of()), null, null);

    static final JsonInput.Fields FIELDS = new JsonInput.Fields(
            List.of("role"),
            List.of(),
            Map.of("permissions", Permissions.FIELDS, "grant", Permissions.FIELDS, "revoke", Permissions.FIELDS));

    static Role parse(JsonInput json) {
        return new Role(
                json.text("role"),
                Objects.requireNonNullElse(Permissions.parse(json.object("permissions")), Permissions.NONE),
                Permissions.parse(json.object("grant")),
                Permissions.parse(json.object("revoke")));
    }

    JsonOutput write(JsonOutput json) {
        json.begin('{').field("role", name);
        permissions.write(json, "permissions");
        if (grant != null) {
            grant.write(json, "grant");
        }
        if (revoke != null) {
            revoke.write(json, "revoke");
        }
        return json.end('}');
    }
}
