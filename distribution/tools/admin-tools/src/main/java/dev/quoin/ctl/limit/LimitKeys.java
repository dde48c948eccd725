package dev.quoin.ctl.limit;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import dev.quoin.api.filter.RequestFilter;
import dev.quoin.api.server.EtcdError;
import dev.quoin.client.Client;
import dev.quoin.client.Keys;
import dev.quoin.ctl.Clients;
import dev.quoin.ctl.CommandException;
import dev.quoin.rpc.etcdserverpb.AuthRoleAddRequest;
import dev.quoin.rpc.etcdserverpb.AuthRoleAddResponse;
import dev.quoin.rpc.etcdserverpb.AuthRoleGetRequest;
import dev.quoin.rpc.etcdserverpb.AuthRoleGetResponse;
import dev.quoin.rpc.etcdserverpb.Compare;
import dev.quoin.rpc.etcdserverpb.DeleteRangeRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.grpc.etcdserverpb.AuthGrpc;
import dev.quoin.rpc.mvccpb.KeyValue;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** The stored limits: one key for each prefix and user, with a JSON object. The bundle {@code limits} documents the format. */
record LimitKeys(Client client) {
    private static final String ALL = RequestFilter.SETTINGS_PREFIX + "limits/";
    static final String PREFIXES = ALL + "prefixes/";
    static final String USERS = ALL + "users/";
    static final String DEFAULT = ALL + "default";
    static final String NO_AUTH_BUNDLE = "without the auth bundle";

    static final String NOT_RESERVED = "members ignore the keys under " + RequestFilter.SETTINGS_PREFIX
            + ", because users other than root may have"
            + " written them; delete them, or check them with 'etcdctl get --prefix " + RequestFilter.SETTINGS_PREFIX
            + "' and accept them with 'etcdctl role add "
            + RequestFilter.SETTINGS_ROLE + "'";

    private static final int COUNT_MAX = 1_000;

    /** Of a limit's key, and of its value. */
    private static final int BYTES_MAX = 1_024;

    private static final int ATTEMPTS_MAX = 10;

    /** Changes the given maxima of a limit, and keeps its others. */
    void set(String key, Map<String, Long> maxima) throws CommandException {
        if (Keys.of(key).size() > BYTES_MAX) {
            throw new CommandException("the name is too long: a limit's key has at most " + BYTES_MAX + " bytes");
        }
        reserve();
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            KeyValue old = await(client.get(key)).orElse(KeyValue.getDefaultInstance());
            if (old.getVersion() == 0 && count(ALL) >= COUNT_MAX) {
                throw new CommandException("there are " + COUNT_MAX + " limits already; remove one first");
            }
            JsonObject json = Objects.requireNonNullElseGet(parse(old), JsonObject::new);
            maxima.forEach(json::addProperty);
            TxnRequest change = TxnRequest.newBuilder()
                    .addCompare(Compare.newBuilder()
                            .setKey(Keys.of(key))
                            .setTarget(Compare.CompareTarget.MOD)
                            .setModRevision(old.getModRevision()))
                    .addSuccess(RequestOp.newBuilder()
                            .setRequestPut(
                                    PutRequest.newBuilder().setKey(Keys.of(key)).setValue(Keys.of(json.toString()))))
                    .build();
            if (await(client.txn(change)).getSucceeded()) {
                return;
            }
        }
        throw new CommandException("another client keeps changing this limit; try again");
    }

    /**
     * Reserves the keys for root. Any user may have written those that exist already, so they must not become limits.
     */
    private void reserve() throws CommandException {
        // Counted first: a command that runs beside this one adds the role before its key.
        long found = count(RequestFilter.SETTINGS_PREFIX);
        if (reserved()) {
            return;
        } else if (found > 0) {
            throw new CommandException(NOT_RESERVED);
        }
        AuthRoleAddRequest add = AuthRoleAddRequest.newBuilder()
                .setName(RequestFilter.SETTINGS_ROLE)
                .build();
        CompletableFuture<AuthRoleAddResponse> added = client.call(AuthGrpc.getRoleAddMethod(), add);
        if (!isError(failure(added), EtcdError.ROLE_EXISTS)) {
            deleteUnlessWrittenAfter(await(added).getHeader().getRevision());
        }
    }

    /** For a key that was put between the count and the role. */
    private void deleteUnlessWrittenAfter(long revision) throws CommandException {
        ByteString all = Keys.of(RequestFilter.SETTINGS_PREFIX);
        await(client.txn(TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder()
                        .setKey(all)
                        .setRangeEnd(Keys.prefixEnd(all))
                        .setTarget(Compare.CompareTarget.MOD)
                        .setResult(Compare.CompareResult.GREATER)
                        .setModRevision(revision))
                .addFailure(RequestOp.newBuilder()
                        .setRequestDeleteRange(
                                DeleteRangeRequest.newBuilder().setKey(all).setRangeEnd(Keys.prefixEnd(all))))
                .build()));
    }

    /** Whether members take the keys for limits. One without the auth bundle has no roles, and always does. */
    private boolean reserved() throws CommandException {
        CompletableFuture<AuthRoleGetResponse> role = getRole();
        Optional<String> failure = failure(role);
        if (isError(failure, EtcdError.ROLE_NOT_FOUND)) {
            return false;
        } else if (!mentions(failure, NO_AUTH_BUNDLE)) {
            await(role);
        }
        return true;
    }

    /** Whether there are keys that members do not take for limits. Only root can tell. */
    boolean areIgnored() throws CommandException {
        return count(ALL) > 0 && isError(failure(getRole()), EtcdError.ROLE_NOT_FOUND);
    }

    private CompletableFuture<AuthRoleGetResponse> getRole() {
        return client.call(
                AuthGrpc.getRoleGetMethod(),
                AuthRoleGetRequest.newBuilder()
                        .setRole(RequestFilter.SETTINGS_ROLE)
                        .build());
    }

    static boolean isError(Optional<String> failure, EtcdError error) {
        return failure.filter(error.text()::equals).isPresent();
    }

    static boolean mentions(Optional<String> failure, String words) {
        return failure.filter(reason -> reason.contains(words)).isPresent();
    }

    /** Waits for a call, and returns why it failed, if it did. */
    static Optional<String> failure(CompletableFuture<?> call) {
        try {
            call.join();
            return Optional.empty();
        } catch (CompletionException e) {
            return Optional.of(Clients.reason(e));
        }
    }

    /** Returns whether it existed. */
    boolean remove(String key) throws CommandException {
        return await(client.delete(key)).getDeleted() > 0;
    }

    List<KeyValue> list(String kind) throws CommandException {
        return await(client.range(Keys.rangeOfPrefix(Keys.of(kind)).build())).getKvsList();
    }

    Optional<KeyValue> defaults() throws CommandException {
        return await(client.get(DEFAULT));
    }

    private long count(String prefix) throws CommandException {
        return await(client.range(
                        Keys.rangeOfPrefix(Keys.of(prefix)).setCountOnly(true).build()))
                .getCount();
    }

    /** Null for a value that members ignore. */
    static @Nullable JsonObject parse(KeyValue limit) {
        if (limit.getLease() != 0
                || limit.getKey().size() > BYTES_MAX
                || limit.getValue().size() > BYTES_MAX) {
            return null;
        }
        Set<String> names = limit.getKey().startsWith(Keys.of(PREFIXES))
                ? Set.of("keys", "bytes")
                : Set.of("requestsPerSecond", "watchers");
        try {
            return JsonParser.parseString(limit.getValue().toStringUtf8()) instanceof JsonObject json
                            && names.containsAll(json.keySet())
                            && json.entrySet().stream()
                                    .allMatch(max -> max.getValue().toString().matches("[0-9]{1,18}"))
                    ? json
                    : null;
        } catch (JsonParseException e) {
            return null;
        }
    }

    private <T> T await(CompletableFuture<T> call) throws CommandException {
        try {
            return call.join();
        } catch (CompletionException e) {
            throw new CommandException(String.join(",", client.endpoints()) + ": " + Clients.reason(e), e);
        }
    }
}
