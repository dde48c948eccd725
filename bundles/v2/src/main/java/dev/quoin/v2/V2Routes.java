package dev.quoin.v2;

import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.api.metrics.Meters;
import dev.quoin.api.operations.Absence;
import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.Member;
import dev.quoin.api.server.V2Requests;
import dev.quoin.v2.auth.AccessControl;
import dev.quoin.v2.auth.AuthHandler;
import dev.quoin.v2.auth.AuthStore;
import dev.quoin.v2.auth.Passwords;
import dev.quoin.v2.cluster.LogLevelHandler;
import dev.quoin.v2.cluster.MembersHandler;
import dev.quoin.v2.cluster.StatsHandler;
import dev.quoin.v2.http.Exchange;
import dev.quoin.v2.http.HttpError;
import dev.quoin.v2.keys.KeyErrors;
import dev.quoin.v2.keys.KeysHandler;
import dev.quoin.v2.store.KeyStore;
import dev.quoin.v2.store.TreeStore;
import dev.quoin.v2.v2v3.V3Store;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Hands each request to the handler of its path. */
final class V2Routes implements AutoCloseable {

    private final AtomicLong proposedBytes = new AtomicLong();
    private final Passwords passwords = new Passwords();
    private final AuthHandler auth = new AuthHandler();
    private final KeysHandler keys;
    private final LogLevelHandler logLevel;
    private final Supplier<@Nullable Absence> absence;

    /** Whether the last member served v2 by its level. */
    private volatile boolean served;

    V2Routes(Meters meters, LogLevelHandler logLevel, Supplier<@Nullable Absence> absence) {
        this.absence = absence;
        this.keys = new KeysHandler(meters);
        this.logLevel = logLevel;
    }

    void handle(@Nullable Member member, V2Settings settings, HttpRequest request, HttpResponder responder) {
        Exchange exchange = new Exchange(request, responder);
        if (request.path().equals(LogLevelHandler.PATH)) {
            if (member == null || member.level().atLeast(CompatibilityLevel.V3_5)) {
                exchange.notFound();
            } else {
                logLevel.handle(exchange);
            }
            return;
        }
        boolean serves = settings.serves(member) || (member == null && served);
        if (served != serves) {
            served = serves;
        }
        if (!serves) {
            exchange.notFound();
            return;
        }
        V2Requests v2 = member == null ? null : member.v2().orElse(null);
        if (member == null || v2 == null) {
            notServing(exchange);

        } else {
            route(exchange, member, v2, settings);
        }
    }

    private void route(Exchange exchange, Member member, V2Requests v2, V2Settings settings) {
        String path = exchange.request().path();
        KeyStore store = settings.v3Prefix().isEmpty()
                ? new TreeStore(v2, settings.quotaBytes(), proposedBytes)
                : new V3Store(member, settings.v3Prefix(), exchange.responseMemory());
        AccessControl access = new AccessControl(store, passwords, settings.certificateNames());
        if (within(path, KeysHandler.PATH)) {
            keys.handle(exchange, v2, store, access);
        } else if (within(path, MembersHandler.PATH)) {
            new MembersHandler(exchange, v2, member.cluster()).handle(access);
        } else if (path.equals("/v2/machines")) {
            new MembersHandler(exchange, v2, member.cluster()).machines();
        } else if (path.startsWith(StatsHandler.PATH)) {
            StatsHandler.handle(exchange, v2);
        } else if (within(path, "/v2/auth/users") || within(path, "/v2/auth/roles") || path.equals("/v2/auth/enable")) {
            auth.handle(exchange, v2.clusterId(), access, new AuthStore(store));
        } else {
            exchange.notFound();
        }
    }

    /** A member that needs an operator says so. One that only stops closes the connection, so that the client fails over. */
    private void notServing(Exchange exchange) {
        Absence known = absence.get();
        String reason = known == null || known.replacing() ? "" : known.reason();
        if (reason.isEmpty()) {
            exchange.abort();
        } else {
            unavailable(exchange, EtcdError.STOPPED.text() + ": " + reason);
        }
    }

    static void unavailable(Exchange exchange, String reason) {
        if (within(exchange.request().path(), KeysHandler.PATH)) {
            KeyErrors.unavailable(exchange, reason);
        } else {
            exchange.error(new HttpError(503, reason));
        }
    }

    private static boolean within(String path, String prefix) {
        return path.startsWith(prefix) && (path.length() == prefix.length() || path.charAt(prefix.length()) == '/');
    }

    /** Ends the waiting clients' responses and the threads. */
    @Override
    public void close() {
        keys.close();
        passwords.close();
        auth.close();
    }
}
