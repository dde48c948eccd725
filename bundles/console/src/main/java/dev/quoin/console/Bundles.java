package dev.quoin.console;

import dev.quoin.api.operations.OperationException;
import dev.quoin.api.operations.Operations;
import dev.quoin.api.operations.Step;
import dev.quoin.api.providers.CoreService;
import dev.quoin.api.providers.Provider;
import dev.quoin.api.providers.Providers;
import dev.quoin.api.server.FilterState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Bundles, backends and long operations, for callers that passed the root check. The user is empty while auth is off. */
final class Bundles {

    private Bundles() {}

    static Response state(@Nullable Operations operations, @Nullable Providers providers, String user) {
        if (operations == null) {
            return unavailable();
        }
        Map<String, Object> state = new HashMap<>();
        state.put("writable", !user.isEmpty());
        state.put(
                "bundles",
                operations.bundles(false).stream()
                        .map(bundle -> Map.<String, Object>of(
                                "name", bundle.name(),
                                "version", bundle.version(),
                                "state", bundle.condition().name(),
                                "reason", bundle.reason(),
                                "own", bundle.name().startsWith("dev.quoin."),
                                "updated", bundle.updated()))
                        .toList());
        if (providers != null) {
            List<Provider> all = providers.list();
            state.put(
                    "services",
                    Stream.of(CoreService.values())
                            .map(service -> fields(service, all))
                            .toList());
        }
        state.put(
                "backends",
                operations.backends().stream()
                        .map(backend -> Map.<String, Object>of(
                                "name", backend.name(),
                                "active", backend.active(),
                                "durable", backend.durable(),
                                "size", backend.sizeOnDisk()))
                        .toList());
        state.put("filters", operations.filters().stream().map(Bundles::fields).toList());
        operations.latest().ifPresent(operation -> state.put("step", fields(operation.step())));
        return Response.json(200, state);
    }

    static Response switchBackend(@Nullable Operations operations, String user, String backend) {
        if (user.isEmpty()) {
            return Response.error(
                    403,
                    "bundles are read-only while authentication is off; use quoin backend switch, or quoin:backend in a container's shell");
        }
        try {
            return operations == null
                    ? unavailable()
                    : Response.json(
                            200, fields(operations.switchBackend(backend).step()));
        } catch (OperationException e) {
            return refused(e);
        }
    }

    static Response defragment(@Nullable Operations operations) {
        try {
            return operations == null
                    ? unavailable()
                    : Response.json(200, fields(operations.defragment().step()));
        } catch (OperationException e) {
            return refused(e);
        }
    }

    private static Map<String, Object> fields(CoreService service, List<Provider> all) {
        return Map.of(
                "label",
                service.label(),
                "providers",
                all.stream()
                        .filter(provider -> provider.service() == service)
                        .map(provider -> Map.<String, Object>of(
                                "bundle", provider.bundle(),
                                "version", provider.version(),
                                "ranking", provider.ranking(),
                                "role", provider.role().name(),
                                "own", provider.isOwn()))
                        .toList());
    }

    private static Map<String, Object> fields(FilterState filter) {
        return Map.<String, Object>of(
                "bundle", filter.bundle(),
                "name", filter.name(),
                "required", filter.required(),
                "state", filter.condition().name(),
                "problem", filter.problem(),
                "calls", filter.calls(),
                "refusals", filter.refusals(),
                "nanos", filter.nanos());
    }

    private static Map<String, Object> fields(Step step) {
        return Map.<String, Object>of(
                "operation", step.operation(),
                "text", step.text(),
                "outcome", step.outcome().name(),
                "advice", step.advice(),
                "keys", step.amount().keys(),
                "keysTotal", step.amount().keysTotal(),
                "bytes", step.amount().bytes());
    }

    private static Response refused(OperationException refusal) {
        return Response.error(409, refusal.reason() + (refusal.advice().isEmpty() ? "" : ". " + refusal.advice()));
    }

    private static Response unavailable() {
        return Response.error(503, "the bundle operations is not running");
    }
}
