package dev.quoin.v2.auth;

import dev.quoin.v2.http.JsonInput;
import dev.quoin.v2.store.KeyStore;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Reads users and roles from this member's store. */
record AuthRecords(KeyStore store) {

    static final String DIRECTORY = "/2";
    static final String ENABLED = DIRECTORY + "/enabled";
    static final String USERS = DIRECTORY + "/users";
    static final String ROLES = DIRECTORY + "/roles";

    CompletableFuture<Boolean> enabled() {
        return store.value(ENABLED).thenApply(value -> value.equals(Optional.of("true")));
    }

    CompletableFuture<Optional<User>> user(String name) {
        return read(USERS, name, User.FIELDS)
                .thenApply(json -> json.map(User::parse).map(User::withImpliedRoles));
    }

    CompletableFuture<Optional<Role>> role(String name) {
        return name.equals(Role.ROOT.name())
                ? CompletableFuture.completedFuture(Optional.of(Role.ROOT))
                : read(ROLES, name, Role.FIELDS).thenApply(json -> json.map(Role::parse));
    }

    /** A name is one path element: {@code ../../1/key} must not turn an ordinary key into a user. */
    private CompletableFuture<Optional<JsonInput>> read(String directory, String name, JsonInput.Fields fields) {
        if (name.isEmpty() || name.contains("/") || name.equals(".") || name.equals("..")) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return store.value(directory + "/" + name).thenApply(value -> value.map(text -> JsonInput.parse(text, fields)));
    }
}
