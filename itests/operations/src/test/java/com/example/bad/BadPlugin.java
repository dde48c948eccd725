package com.example.bad;

import dev.quoin.api.authenticator.Authentication;
import dev.quoin.api.authenticator.Authenticator;
import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendFactory;
import dev.quoin.api.endpoint.HttpHandler;
import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.api.filter.FilteredRequest;
import dev.quoin.api.filter.RequestFilter;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/** A plugin of each kind, which works until its {@link Fault} strikes. The engine keeps its data in MVStore. */
public final class BadPlugin implements RequestFilter, Authenticator, HttpHandler, BackendFactory {
    private String kind;
    private String prefix;
    private BackendFactory delegate;

    public void bind(BackendFactory factory) {
        delegate = factory;
    }

    /** Each version reads its rule from another property, so with the other's configuration it would forbid nothing. */
    public void activate(Map<String, Object> properties) {
        kind = (String) properties.get("component.name");
        prefix = String.valueOf(properties.get("prefix" + properties.get("version")));
        if (properties.get("url") instanceof String url) {
            kind += java.net.URI.create(url).getPath();
        }
        if (properties.get("pin") instanceof String pin) {
            // This exception quotes the value and, unlike that for a URL, has no cause.
            var unused = Integer.parseInt(pin);
        }
        if (!kind.equals("engine")) {
            Fault.at(kind + " start");
        }
    }

    public void deactivate() {
        Fault.atStop(kind);
    }

    @Override
    public void check(FilteredRequest request) throws MemberException {
        if (!request.puts().isEmpty()) {
            Fault.at("filter request");
        }
        if (!Fault.isPlanned("lenient")
                && request.puts().stream()
                        .anyMatch(put -> put.getKey().toStringUtf8().startsWith(prefix))) {
            throw new MemberException(EtcdError.Code.INVALID_ARGUMENT, "this key is forbidden");
        }
    }

    @Override
    public Optional<Authentication> checkToken(String token) {
        if (!token.startsWith("key-")) {
            return Optional.empty();
        }
        Fault.at("authenticator request");
        return Optional.of(new Authentication("alice", Instant.now().plusSeconds(60), "anyone"));
    }

    @Override
    public void handle(HttpRequest request, HttpResponder responder) {
        Fault.at("endpoint request");
        responder.respond(200, "text/plain", "hello");
    }

    @Override
    public String name() {
        return "bad";
    }

    @Override
    public boolean durable() {
        return true;
    }

    /** The copy of the store succeeds, and the fault strikes when the engine takes the clients' writes. */
    @Override
    public Backend open(Path directory) throws BackendException {
        Fault.at("engine start");
        Fault.whileArmed("engine fails");
        Backend engine = Fault.missed(directory).isEmpty()
                ? WrongAnswers.open(delegate, directory, () -> Fault.wrongAnswer(directory))
                : MissedRecords.open(delegate, directory, Fault.missed(directory));
        return (Backend) Proxy.newProxyInstance(
                Backend.class.getClassLoader(), new Class<?>[] {Backend.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("apply") && Fault.isWriteOfClients()) {
                        Fault.at("engine request");
                        Fault.whileArmed("engine fails");
                    }
                    return method.invoke(engine, arguments);
                });
    }
}
