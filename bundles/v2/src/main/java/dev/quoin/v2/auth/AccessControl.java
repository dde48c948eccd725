package dev.quoin.v2.auth;

import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.v2.store.KeyStore;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Decides who may make one v2 request. Users and roles are read again for each one, so a change takes effect at once. If
 * they cannot be read the future fails, and the request with it.
 *
 * <p>The role {@code root} may do everything, and {@code /v2/auth} needs that role. Permissions are checked on the
 * percent-decoded path, after a path with {@code ..} or {@code //} has been redirected to its clean form. A client
 * certificate identifies only a request that has no credentials.
 */
public final class AccessControl {

    private static final CompletableFuture<Boolean> YES = CompletableFuture.completedFuture(true);
    private static final CompletableFuture<Boolean> NO = CompletableFuture.completedFuture(false);
    private static final String BASIC = "Basic ";

    /** A stored record on which a decision rests. */
    private record Seen(String path, Optional<String> value) {}

    private final KeyStore store;

    /** What the last decision about a key has read: the flag, the user and at most all of its roles. */
    private final List<Seen> seen = Collections.synchronizedList(new ArrayList<>());

    private final AuthRecords records;
    private final Passwords passwords;
    private final boolean certificateNames;

    /** @param certificateNames whether a verified certificate's common name identifies a user */
    public AccessControl(KeyStore store, Passwords passwords, boolean certificateNames) {
        this.store = store;
        this.records = new AuthRecords(path -> store.value(path).thenApply(value -> {
            seen.add(new Seen(path, value));
            return value;
        }));
        this.passwords = passwords;
        this.certificateNames = certificateNames;
    }

    /** Whether authentication is off, or the caller has the role {@code root}. */
    public CompletableFuture<Boolean> isRoot(HttpRequest request) {
        return records.enabled()
                .thenCompose(enabled -> enabled
                        ? caller(request)
                                .thenApply(
                                        user -> user.filter(User::hasRootRole).isPresent())
                        : YES);
    }

    /** Whether the request only reads, or {@link #isRoot}. */
    public CompletableFuture<Boolean> readsOrIsRoot(HttpRequest request) {
        return writes(request) ? isRoot(request) : YES;
    }

    /** Whether the caller may read or write a key, as the request's method says. */
    public CompletableFuture<Boolean> mayAccess(HttpRequest request, String key, boolean recursive) {
        seen.clear();
        return records.enabled()
                .thenCompose(enabled ->
                        enabled ? caller(request).thenCompose(user -> permits(user, request, key, recursive)) : YES);
    }

    /** Whether a request that {@link #mayAccess} has permitted still is. It decides anew only if a record that it read has changed. */
    public CompletableFuture<Boolean> mayStillAccess(HttpRequest request, String key, boolean recursive) {
        CompletableFuture<Boolean> unchanged = YES;
        for (Seen record : List.copyOf(seen)) {
            unchanged = unchanged.thenCompose(
                    same -> same ? store.value(record.path()).thenApply(record.value()::equals) : NO);
        }
        return unchanged.thenCompose(same -> same ? YES : mayAccess(request, key, recursive));
    }

    private CompletableFuture<Boolean> permits(
            Optional<User> user, HttpRequest request, String key, boolean recursive) {
        if (user.isPresent()) {
            return user.get().hasRootRole() ? YES : anyAllows(user.get().roleNames(), key, writes(request), recursive);
        }
        // Wrong credentials do not fall back to guest. As in etcd, a guest's exact key also permits recursion.
        return request.header("authorization").isEmpty()
                ? anyAllows(List.of(Role.GUEST.name()), key, writes(request), false)
                : NO;
    }

    private CompletableFuture<Boolean> anyAllows(List<String> roles, String key, boolean writes, boolean recursive) {
        CompletableFuture<Boolean> allowed = NO;
        for (String name : roles) {
            allowed = allowed.thenCompose(already -> already
                    ? YES
                    : records.role(name)
                            .thenApply(role ->
                                    role.isPresent() && role.get().permissions().allows(key, writes, recursive)));
        }
        return allowed;
    }

    private CompletableFuture<Optional<User>> caller(HttpRequest request) {
        String authorization = request.header("authorization");
        if (authorization.isEmpty() && certificateNames) {
            return records.user(request.commonName());
        }
        byte[] credentials = basicCredentials(authorization);
        int colon = new String(credentials, StandardCharsets.ISO_8859_1).indexOf(':');
        if (colon < 0) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        byte[] password = Arrays.copyOfRange(credentials, colon + 1, credentials.length);
        return records.user(new String(credentials, 0, colon, StandardCharsets.UTF_8))
                .thenCompose(user -> user.isEmpty()
                        ? CompletableFuture.completedFuture(user)
                        : passwords.check(user.get().password(), password).thenApply(right -> user.filter(u -> right)));
    }

    /** {@code name:password}; empty if the header is not basic auth. */
    private static byte[] basicCredentials(String authorization) {
        try {
            return authorization.regionMatches(true, 0, BASIC, 0, BASIC.length())
                    ? Base64.getDecoder().decode(authorization.substring(BASIC.length()))
                    : new byte[0];
        } catch (IllegalArgumentException e) {
            return new byte[0];
        }
    }

    private static boolean writes(HttpRequest request) {
        return !request.method().equals("GET") && !request.method().equals("HEAD");
    }
}
