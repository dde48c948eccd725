package dev.quoin.v2.auth;

import dev.quoin.v2.http.JsonInput;
import dev.quoin.v2.store.KeyStore;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Reads users and roles from this member's store.
 *
 * @param values as {@link KeyStore#value}
 */
record AuthRecords(Function<String, CompletableFuture<Optional<String>>> values) {

    static final String DIRECTORY = KeyStore.ACCOUNTS;
    static final String ENABLED = DIRECTORY + "/enabled";
    static final String USERS = DIRECTORY + "/users";
    static final String ROLES = DIRECTORY + "/roles";

    CompletableFuture<Boolean> enabled() {
        return values.apply(ENABLED).thenApply(value -> value.equals(Optional.of("true")));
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
        return values.apply(directory + "/" + name)
                .thenApply(value -> value.map(text -> JsonInput.parse(text, fields)));
    }
}
