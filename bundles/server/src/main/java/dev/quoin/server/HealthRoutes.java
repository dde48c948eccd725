package dev.quoin.server;

import dev.quoin.api.endpoint.HttpHandler;
import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.api.metrics.Meters;
import dev.quoin.api.metrics.RelayedMeters;
import dev.quoin.api.operations.Absence;
import dev.quoin.api.server.FilterState;
import dev.quoin.api.settings.SettingsCheck;
import dev.quoin.api.status.Problem;
import dev.quoin.api.status.Problem.Code;
import dev.quoin.api.status.StatusSource;
import dev.quoin.server.http.DebugVarsHandler;
import dev.quoin.server.http.Health;
import dev.quoin.server.http.HealthHandler;
import dev.quoin.server.http.ProbeHandler;
import dev.quoin.server.http.Responses;
import dev.quoin.server.http.VersionHandler;
import dev.quoin.server.http.Versions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;

/**
 * Answers {@code /version}, {@code /health}, {@code /livez}, {@code /readyz} and {@code /debug/vars}. These pages must also tell why
 * there is no member, so all references are optional, and this component outlives a restart of the member.
 *
 * <p>An application that embeds the member asks the same questions without HTTP. It shares only the JDK's types with this bundle, so
 * it finds this service by its role, as a {@link Supplier} of the problems and as a {@link Callable} of the warnings.
 */
@Component(
        property = {
            "quoin.role=readiness",
            HttpHandler.PATHS + "=/version",
            HttpHandler.PATHS + "=/health",
            HttpHandler.PATHS + "=/debug/vars",
            HttpHandler.PATHS + "=/livez",
            HttpHandler.PATHS + "=/livez/",
            HttpHandler.PATHS + "=/readyz",
            HttpHandler.PATHS + "=/readyz/",
            HttpHandler.LISTENERS + "=client",
            HttpHandler.LISTENERS + "=metrics",
            HttpHandler.LISTENERS + "=peer"
        })
public final class HealthRoutes
        implements HttpHandler, Supplier<CompletableFuture<List<Map.Entry<String, String>>>>, Callable<List<String>> {

    private final RelayedMeters meters = new RelayedMeters();
    private final HealthHandler health;
    private final ProbeHandler ready;

    private volatile @Nullable MemberComponent member;

    /** The versions of the last member, with which {@code /version} answers while the member restarts. */
    private volatile Optional<Versions> lastVersions = Optional.empty();

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    private volatile @Nullable Absence absence;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    private volatile @Nullable SettingsCheck settings;

    /** The service properties of the status sources that keep this member from being ready. */
    @Reference(service = StatusSource.class, target = "(" + StatusSource.NOT_READY + "=*)")
    private volatile List<Map<String, Object>> unready = List.of();

    @Activate
    public HealthRoutes() {
        Supplier<Optional<Health>> source = this::health;
        health = new HealthHandler(source, () -> waitingFor().map(Problem::text).orElse(""), meters);
        ready = new ProbeHandler(
                source,
                this::waitingFor,
                this::bundlesProblem,
                this::settingsProblems,
                this::filters,
                this::gateReason,
                meters);
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void bindMember(MemberComponent bound) {
        member = bound;
    }

    void unbindMember(MemberComponent unbound) {
        if (member == unbound) {
            lastVersions = versions("client");
            member = null;
        }
    }

    /** Dynamic, so that starting or stopping the metrics bundle does not restart this component. */
    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void bindMeters(Meters bound) {
        meters.bind(bound);
    }

    void unbindMeters(Meters bound) {
        meters.unbind(bound);
    }

    @Override
    public void handle(HttpRequest request, HttpResponder responder) {
        String listener = request.listener();
        String path = request.path();
        if (path.equals("/version") && !listener.equals("metrics")) {
            VersionHandler.handle(request, responder, versions(listener));
        } else if (listener.equals("peer")) {
            // As in etcd, the peer port has only /version of these pages, and the metrics port only the probes.
            Responses.notFound(responder);
        } else if (path.equals("/debug/vars") && listener.equals("client")) {
            DebugVarsHandler.handle(
                    request, responder, status().map(MemberStatus::running).map(HealthRoutes::raftStatus));
        } else if (ProbeHandler.handles(request)) {
            ready.handle(request, responder);
        } else if (path.equals("/health")) {
            health.handle(request, responder);
        } else {
            Responses.notFound(responder);
        }
    }

    /** Returns the code and the text of each problem of {@code /readyz} to the application that embeds the member. */
    @Override
    public CompletableFuture<List<Map.Entry<String, String>>> get() {
        return ready.readiness()
                .thenApply(problems -> problems.stream()
                        .map(problem -> Map.entry(problem.code().id(), problem.text()))
                        .toList());
    }

    /** Returns the warnings about the cluster's voters to the application that embeds the member. */
    @Override
    public List<String> call() {
        return status().map(MemberStatus::running)
                .map(server -> new MemberHealth(server)
                        .voterWarnings().stream().map(Problem::text).toList())
                .orElse(List.of());
    }

    /** A probe must be answered at once. Only {@code /version} waits, until the store is open and tells the cluster version. */
    @Override
    public boolean waitsForMember(HttpRequest head) {
        return head.path().equals("/version") && versions(head.listener()).isEmpty();
    }

    /**
     * The peer port reports only a running member's versions, never expected ones: the leader derives the cluster version from
     * them.
     */
    private Optional<Versions> versions(String listener) {
        return listener.equals("peer")
                ? status().map(MemberStatus::running).map(EtcdServer::versions)
                : status().flatMap(MemberStatus::versions).or(() -> lastVersions);
    }

    private static DebugVarsHandler.RaftStatus raftStatus(EtcdServer server) {
        return new DebugVarsHandler.RaftStatus(
                server.headers().memberId(),
                server.loop().term(),
                server.loop().leader(),
                server.loop().committed(),
                server.state().applied().get());
    }

    private String gateReason() {
        MemberComponent present = member;
        return present == null ? "" : present.gateReason();
    }

    private Optional<Problem> waitingFor() {
        Optional<Problem> step = status().flatMap(MemberStatus::step);
        return step.isEmpty() && !gateReason().isEmpty()
                ? Optional.of(Code.DEPLOYMENT.with("waiting for the deployment"))
                : step;
    }

    /** Returns why the readiness check {@code bundles} fails, or the empty string. Replacing an optional bundle does not fail it. */
    private String bundlesProblem() {
        Stream<String> reported = unready.stream().map(source -> String.valueOf(source.get(StatusSource.NOT_READY)));
        return Stream.concat(Stream.of(missingOrFailed()), reported)
                .filter(reason -> !reason.isEmpty())
                .collect(Collectors.joining("; "));
    }

    private String missingOrFailed() {
        Absence known = absence;
        if (known == null) {
            return "";
        }
        // While the member runs and lacks no bundle, the reason can only be that an optional bundle is being replaced.
        String missing = health().isPresent() && known.missing().isEmpty() ? "" : known.reason();
        return missing.isEmpty() ? String.join("; ", known.failedComponents()) : missing;
    }

    private List<String> settingsProblems() {
        SettingsCheck check = settings;
        return check == null ? List.of() : check.problems();
    }

    private List<FilterState> filters() {
        MemberComponent present = member;
        return present == null ? List.of() : present.filters();
    }

    private Optional<Health> health() {
        return status().map(MemberStatus::running).map(MemberHealth::new);
    }

    private Optional<MemberStatus> status() {
        return Optional.ofNullable(member).map(MemberComponent::status);
    }
}
