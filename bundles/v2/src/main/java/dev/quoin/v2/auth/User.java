package dev.quoin.v2.auth;

import dev.quoin.gocompat.json.JsonOutput;
import dev.quoin.v2.http.JsonInput;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A user as it is stored, or as a request changes it.
 *
 * @param password the bcrypt hash if stored, the plain text in a request
 */
record User(String name, String password, @Nullable List<String> roles, List<String> grant, List<String> revoke) {

    static final String ROOT = "root";

    static final JsonInput.Fields FIELDS =
            new JsonInput.Fields(List.of("user", "password"), List.of("roles", "grant", "revoke"), Map.of());

    static User parse(JsonInput json) {
        return new User(
                json.text("user"),
                json.text("password"),
                json.texts("roles"),
                Permissions.orEmpty(json.texts("grant")),
                Permissions.orEmpty(json.texts("revoke")));
    }

    List<String> roleNames() {
        return Permissions.orEmpty(roles);
    }

    boolean hasRootRole() {
        return roleNames().contains(Role.ROOT.name());
    }

    /** The user {@code root} always has the role {@code root}. */
    User withImpliedRoles() {
        if (!name.equals(ROOT) || hasRootRole()) {
            return this;
        }
        List<String> all = new ArrayList<>(roleNames());
        all.add(Role.ROOT.name());
        return new User(name, password, all, grant, revoke);
    }

    User withPassword(String other) {
        return new User(name, other, roles, grant, revoke);
    }

    JsonOutput write(JsonOutput json) {
        json.begin('{').field("user", name);
        if (!password.isEmpty()) {
            json.field("password", password);
        }
        return json.field("roles", roles).end('}');
    }

    @Override
    public String toString() {
        return name;
    }
}
