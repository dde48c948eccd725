package dev.quoin.v2.auth;

import com.google.protobuf.ByteString;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.v2store.V2Event;
import dev.quoin.api.v2store.V2Exception;
import dev.quoin.gocompat.json.JsonOutput;
import dev.quoin.rpc.etcdserverpb.Request;
import dev.quoin.v2.http.HttpError;
import dev.quoin.v2.store.KeyStore;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lists and changes users and roles, with the same writes to the store as etcd. Blocks; runs on the auth thread. */
public final class AuthStore {

    private static final Logger LOG = LoggerFactory.getLogger(AuthStore.class);

    private static final int KEY_NOT_FOUND = 100;
    private static final int KEY_EXISTS = 105;

    private final KeyStore store;
    private final AuthRecords records;

    public AuthStore(KeyStore store) {
        this.store = store;
        this.records = new AuthRecords(store::value);
    }

    boolean enabled() throws HttpError {
        return await(records.enabled());
    }

    void enable() throws HttpError {
        if (enabled()) {
            throw error(409, "already enabled");
        }
        if (latestUser(User.ROOT).isEmpty()) {
            throw error(409, "No root user available, please create one");
        }
        if (findRole(Role.GUEST.name()).isEmpty()) {
            createRole(Role.GUEST);
        }
        write(AuthRecords.ENABLED, ByteString.copyFromUtf8("true"), true);
        LOG.info("enabled auth");
    }

    void disable() throws HttpError {
        if (!enabled()) {
            throw error(409, "already disabled");
        }
        write(AuthRecords.ENABLED, ByteString.copyFromUtf8("false"), true);
        LOG.info("disabled auth");
    }

    SortedSet<String> userNames() throws HttpError {
        return names(AuthRecords.USERS);
    }

    User user(String name) throws HttpError {
        return await(records.user(name)).orElseThrow(() -> error(404, "User " + name + " does not exist."));
    }

    /** A user as the cluster has it, not only this member. */
    Optional<User> latestUser(String name) throws HttpError {
        catchUp();
        return await(records.user(name));
    }

    User createUser(User given) throws HttpError {
        if (given.password().isEmpty()) {
            throw error(400, "Cannot create user " + given.name() + " with an empty password");
        }
        User user = given.withImpliedRoles().withPassword(Passwords.hash(given.password()));
        if (!write(AuthRecords.USERS + "/" + user.name(), bytes(user.write(new JsonOutput())), false)) {
            throw error(409, "User " + user.name() + " already exists.");
        }
        LOG.atInfo().addKeyValue("user-name", user.name()).log("created a user");
        return user;
    }

    User updateUser(User change) throws HttpError {
        String name = change.name();
        catchUp();
        User old = user(name);
        Set<String> roles = new TreeSet<>(old.roleNames());
        for (String role : change.grant()) {
            if (!roles.add(role)) {
                throw error(409, "Granting duplicate role " + role + " for user " + name);
            }
        }
        for (String role : change.revoke()) {
            if (!roles.remove(role)) {
                throw error(409, "Revoking ungranted role " + role + " for user " + name);
            }
        }
        String hash = change.password().isEmpty() ? old.password() : Passwords.hash(change.password());
        User user = new User(name, hash, List.copyOf(roles), List.of(), List.of());
        if (user.equals(old)) {
            throw error(400, "User not updated. Use grant/revoke/password to update the user.");
        }
        if (!write(AuthRecords.USERS + "/" + name, bytes(user.write(new JsonOutput())), true)) {
            throw error(404, "User " + name + " does not exist.");
        }
        LOG.atInfo().addKeyValue("user-name", name).log("updated a user");
        return user;
    }

    void deleteUser(String name) throws HttpError {
        if (name.equals(User.ROOT) && enabled()) {
            throw error(403, "Cannot delete root user while auth is enabled.");
        }
        if (!delete(AuthRecords.USERS + "/" + name)) {
            throw error(404, "User " + name + " does not exist");
        }
        LOG.atInfo().addKeyValue("user-name", name).log("deleted a user");
    }

    SortedSet<String> roleNames() throws HttpError {
        SortedSet<String> names = names(AuthRecords.ROLES);
        names.add(Role.ROOT.name());
        return names;
    }

    Optional<Role> findRole(String name) throws HttpError {
        return await(records.role(name));
    }

    Role role(String name) throws HttpError {
        return findRole(name).orElseThrow(() -> error(404, "Role " + name + " does not exist."));
    }

    void createRole(Role role) throws HttpError {
        refuseRoot(role.name());
        if (!write(AuthRecords.ROLES + "/" + role.name(), bytes(role.write(new JsonOutput())), false)) {
            throw error(409, "Role " + role.name() + " already exists.");
        }
        LOG.atInfo().addKeyValue("role-name", role.name()).log("created a new role");
    }

    Role updateRole(Role change) throws HttpError {
        String name = change.name();
        refuseRoot(name);
        catchUp();
        Role old = role(name);
        Role role = new Role(name, old.permissions().grant(change.grant()).revoke(change.revoke()), null, null);
        // Scripts for etcd, whose guest begins with all permissions, revoke them first.
        boolean revokesFromGuest = name.equals(Role.GUEST.name()) && !Permissions.isEmpty(change.revoke());
        if (role.equals(old) && !revokesFromGuest) {
            throw error(400, "Role not updated. Use grant/revoke to update the role.");
        }
        if (!write(AuthRecords.ROLES + "/" + name, bytes(role.write(new JsonOutput())), true)) {
            throw error(404, "Role " + name + " does not exist.");
        }
        LOG.atInfo().addKeyValue("role-name", name).log("updated a role");
        return role;
    }

    void deleteRole(String name) throws HttpError {
        refuseRoot(name);
        if (!delete(AuthRecords.ROLES + "/" + name)) {
            throw error(404, "Role " + name + " doesn't exist.");
        }
        LOG.atInfo().addKeyValue("role-name", name).log("deleted a role");
    }

    private static void refuseRoot(String role) throws HttpError {
        if (role.equals(Role.ROOT.name())) {
            throw error(403, "Cannot modify role " + role + ": is root role.");
        }
    }

    private SortedSet<String> names(String directory) throws HttpError {
        SortedSet<String> names = new TreeSet<>();
        attempt(request("GET", directory), KEY_NOT_FOUND)
                .ifPresent(listing -> listing.node()
                        .nodes()
                        .forEach(node -> names.add(node.key().substring(directory.length() + 1))));
        return names;
    }

    /** After a quorum read, this member has all changes that were acknowledged before it. */
    private void catchUp() throws HttpError {
        attempt(request("GET", AuthRecords.ENABLED).setQuorum(true), KEY_NOT_FOUND);
    }

    /** Creates or updates a record; false if it exists, or does not, respectively. */
    private boolean write(String path, ByteString value, boolean exists) throws HttpError {
        createDirectories();
        Request.Builder put = request("PUT", path).setValBytes(value).setPrevExist(exists);
        return attempt(put, exists ? KEY_NOT_FOUND : KEY_EXISTS).isPresent();
    }

    private boolean delete(String path) throws HttpError {
        createDirectories();
        return attempt(request("DELETE", path), KEY_NOT_FOUND).isPresent();
    }

    private void createDirectories() throws HttpError {
        if (await(store.value(AuthRecords.ENABLED)).isPresent()) {
            return;
        }
        for (String directory : List.of(AuthRecords.DIRECTORY, AuthRecords.USERS, AuthRecords.ROLES)) {
            attempt(request("PUT", directory).setDir(true).setPrevExist(false), KEY_EXISTS);
        }
        attempt(request("PUT", AuthRecords.ENABLED).setVal("false").setPrevExist(false), KEY_EXISTS);
    }

    /** Runs a request; empty if it is refused with the expected code. */
    private Optional<V2Event> attempt(Request.Builder request, int expectedCode) throws HttpError {
        return await(store.execute(request.build()).handle((event, failure) -> {
            if (failure == null) {
                return Optional.of(event);
            }
            if (HttpError.unwrap(failure) instanceof V2Exception refusal && refusal.code() == expectedCode) {
                return Optional.empty();
            }
            throw new CompletionException(failure);
        }));
    }

    /** The member ends every request within its request time-out. */
    private static <T> T await(CompletableFuture<T> future) throws HttpError {
        try {
            return future.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new HttpError(503, EtcdError.STOPPED.text());
        } catch (ExecutionException e) {
            throw new CompletionException(e);
        }
    }

    private static Request.Builder request(String method, String path) {
        return Request.newBuilder().setMethod(method).setPath(path);
    }

    private static ByteString bytes(JsonOutput json) {
        return ByteString.copyFrom(json.take());
    }

    private static HttpError error(int status, String text) {
        return new HttpError(status, "auth: " + text);
    }
}
