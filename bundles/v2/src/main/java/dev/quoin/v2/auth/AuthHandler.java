package dev.quoin.v2.auth;

import com.google.gson.JsonParseException;
import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.gocompat.json.JsonOutput;
import dev.quoin.v2.http.Exchange;
import dev.quoin.v2.http.HttpError;
import dev.quoin.v2.http.JsonInput;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Serves {@code /v2/auth}. One thread runs the requests in turn, so two changes through this member never overlap. */
public final class AuthHandler implements AutoCloseable {

    private static final String PATH = "/v2/auth/";
    private static final int WAITING_MAX = 1_000;

    private final BoundedPool thread = new BoundedPool("quoin-v2-auth", 1, WAITING_MAX);

    /** A status, and a JSON body unless it is null. */
    private record Response(int status, @Nullable JsonOutput body) {
        static final Response EMPTY = new Response(200, null);
    }

    public void handle(Exchange exchange, long clusterId, AccessControl access, AuthStore store) {
        HttpRequest request = exchange.request();
        List<String> path = Arrays.stream(
                        request.path().substring(PATH.length()).split("/", -1))
                .filter(name -> !name.isEmpty())
                .toList();
        boolean enable = path.get(0).equals("enable");
        if (path.size() > 2 || path.contains("..") || path.contains(".")) {
            exchange.fail(new HttpError(400, "Invalid path"));
            return;
        }
        boolean list = !enable && path.size() == 1;
        if (!(list ? exchange.allows("GET") : exchange.allows("GET", "PUT", "DELETE"))) {
            return;
        }
        CompletableFuture<Response> served = (enable ? access.readsOrIsRoot(request) : access.isRoot(request))
                .thenCompose(root -> {
                    if (!root) {
                        return CompletableFuture.<Response>failedFuture(HttpError.insufficientCredentials());
                    }
                    exchange.clusterId(clusterId).json();
                    return thread.submit(() -> serve(exchange, path, store));
                });
        exchange.after(served, (response, failure) -> {
            if (failure != null) {
                exchange.fail(failure);
            } else if (response.body == null) {
                exchange.respond(response.status);
            } else {
                try {
                    exchange.respondIfFits(
                            response.status, response.body.newline().take());
                } catch (HttpError e) {
                    exchange.error(e);
                }
            }
        });
    }

    private static Response serve(Exchange exchange, List<String> path, AuthStore store) throws HttpError {
        return switch (path.get(0)) {
            case "enable" -> enable(exchange.request().method(), store);
            case "users" -> path.size() == 1 ? users(store) : user(exchange, path.get(1), store);
            default -> path.size() == 1 ? roles(store) : role(exchange, path.get(1), store);
        };
    }

    private static Response enable(String method, AuthStore store) throws HttpError {
        switch (method) {
            case "PUT" -> store.enable();
            case "DELETE" -> store.disable();
            default -> {
                JsonOutput json = new JsonOutput().begin('{').name("enabled");
                return new Response(
                        200, json.literal(Boolean.toString(store.enabled())).end('}'));
            }
        }
        return Response.EMPTY;
    }

    private static Response roles(AuthStore store) throws HttpError {
        JsonOutput json = new JsonOutput().begin('{').name("roles").begin('[');
        for (String name : store.roleNames()) {
            store.role(name).write(json);
        }
        return new Response(200, json.end(']').end('}'));
    }

    private static Response role(Exchange exchange, String name, AuthStore store) throws HttpError {
        HttpRequest request = exchange.request();
        if (request.method().equals("GET")) {
            return new Response(200, store.role(name).write(new JsonOutput()));
        }
        if (request.method().equals("DELETE")) {
            store.deleteRole(name);
            return Response.EMPTY;
        }
        Role role = Role.parse(body(exchange, Role.FIELDS));
        if (!role.name().equals(name)) {
            throw new HttpError(400, "Role JSON name does not match the name in the URL");
        }
        if (Permissions.isEmpty(role.grant()) && Permissions.isEmpty(role.revoke())) {
            store.createRole(role);
            return new Response(201, role.write(new JsonOutput()));
        }
        if (!Permissions.isEmpty(role.permissions())) {
            throw new HttpError(400, "Role JSON contains both permissions and grant/revoke");
        }
        return new Response(200, store.updateRole(role).write(new JsonOutput()));
    }

    private static Response users(AuthStore store) throws HttpError {
        Set<String> names = store.userNames();
        JsonOutput json = new JsonOutput().begin('{').name("users");
        if (names.isEmpty()) {
            return new Response(200, json.literal("null").end('}'));
        }
        json.begin('[');
        for (String name : names) {
            List<Role> roles = new ArrayList<>();
            for (String role : store.user(name).roleNames()) {
                store.findRole(role).ifPresent(roles::add);
            }
            withRoles(json, name, roles);
        }
        return new Response(200, json.end(']').end('}'));
    }

    private static Response user(Exchange exchange, String name, AuthStore store) throws HttpError {
        HttpRequest request = exchange.request();
        if (request.method().equals("PUT")) {
            return putUser(User.parse(body(exchange, User.FIELDS)), name, store);
        }
        if (request.method().equals("DELETE")) {
            store.deleteUser(name);
            return Response.EMPTY;
        }
        List<Role> roles = new ArrayList<>();
        for (String role : store.user(name).roleNames()) {
            roles.add(store.role(role));
        }
        return new Response(200, withRoles(new JsonOutput(), name, roles));
    }

    private static Response putUser(User given, String name, AuthStore store) throws HttpError {
        if (!given.name().equals(name)) {
            throw new HttpError(400, "User JSON name does not match the name in the URL");
        }
        boolean changesRoles = !given.grant().isEmpty() || !given.revoke().isEmpty();
        boolean namesRoles = !given.roleNames().isEmpty();
        if (changesRoles && namesRoles) {
            throw new HttpError(400, "User JSON contains both roles and grant/revoke");
        }
        boolean creates = namesRoles || (!changesRoles && store.latestUser(name).isEmpty());
        User stored = creates ? store.createUser(given) : store.updateUser(given);
        // etcd answers 200 to a user that is created with roles.
        return new Response(
                creates && !namesRoles ? 201 : 200, stored.withPassword("").write(new JsonOutput()));
    }

    private static JsonOutput withRoles(JsonOutput json, String user, List<Role> roles) {
        json.begin('{').field("user", user);
        if (!roles.isEmpty()) {
            json.name("roles").begin('[');
            roles.forEach(role -> role.write(json));
            json.end(']');
        }
        return json.end('}');
    }

    private static JsonInput body(Exchange exchange, JsonInput.Fields fields) throws HttpError {
        try {
            return exchange.jsonBody(fields);
        } catch (JsonParseException e) {
            throw new HttpError(400, "Invalid JSON in request body.");
        }
    }

    @Override
    public void close() {
        thread.close();
    }
}
