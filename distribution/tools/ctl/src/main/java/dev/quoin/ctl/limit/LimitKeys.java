package dev.quoin.ctl.limit;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import dev.quoin.api.filter.RequestFilter;
import dev.quoin.client.Client;
import dev.quoin.client.Keys;
import dev.quoin.ctl.Clients;
import dev.quoin.ctl.CommandException;
import dev.quoin.rpc.etcdserverpb.Compare;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.mvccpb.KeyValue;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** The stored limits: one key for each prefix and user, with a JSON object. The bundle {@code limits} documents the format. */
record LimitKeys(Client client) {
    private static final String ALL = RequestFilter.SETTINGS_PREFIX + "limits/";
    static final String PREFIXES = ALL + "prefixes/";
    static final String USERS = ALL + "users/";

    private static final int COUNT_MAX = 1_000;

    /** Of a limit's key, and of its value. */
    private static final int BYTES_MAX = 1_024;

    private static final int ATTEMPTS_MAX = 10;

    /** Changes the given maxima of a limit, and keeps its others. */
    void set(String key, Map<String, Long> maxima) throws CommandException {
        if (Keys.of(key).size() > BYTES_MAX) {
            throw new CommandException("the name is too long: a limit's key has at most " + BYTES_MAX + " bytes");
        }
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            KeyValue old = await(client.get(key)).orElse(KeyValue.getDefaultInstance());
            if (old.getVersion() == 0 && count() >= COUNT_MAX) {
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
        throw new CommandException("somebody else keeps changing this limit; try again");
    }

    /** Returns whether it existed. */
    boolean remove(String key) throws CommandException {
        return await(client.delete(key)).getDeleted() > 0;
    }

    List<KeyValue> list(String kind) throws CommandException {
        return await(client.range(Keys.rangeOfPrefix(Keys.of(kind)).build())).getKvsList();
    }

    private long count() throws CommandException {
        return await(client.range(
                        Keys.rangeOfPrefix(Keys.of(ALL)).setCountOnly(true).build()))
                .getCount();
    }

    /** Null for a value that members ignore. */
    static @Nullable JsonObject parse(KeyValue limit) {
        if (limit.getKey().size() > BYTES_MAX || limit.getValue().size() > BYTES_MAX) {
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
