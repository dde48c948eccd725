package dev.quoin.operations;

import dev.quoin.api.backend.InstalledBackend;
import dev.quoin.api.operations.BundleState;
import dev.quoin.api.operations.FeatureState;
import dev.quoin.api.operations.MemberState;
import dev.quoin.api.operations.Operation;
import dev.quoin.api.operations.OperationException;
import dev.quoin.api.operations.Operations;
import dev.quoin.api.providers.Provider;
import dev.quoin.api.server.FilterState;
import dev.quoin.api.status.Problem;
import dev.quoin.api.trial.CallCounter;
import dev.quoin.api.trial.Trial;
import dev.quoin.common.datadir.EngineNames;
import dev.quoin.operations.bundles.BundleStates;
import dev.quoin.operations.bundles.FailedComponents;
import dev.quoin.operations.bundles.InstalledBundles;
import dev.quoin.operations.bundles.MissingBundles;
import dev.quoin.operations.work.BundleInstall;
import dev.quoin.operations.work.BundleUninstall;
import dev.quoin.operations.work.BundleUpdate;
import dev.quoin.operations.work.OperationPolicy;
import dev.quoin.operations.work.OperationThread;
import dev.quoin.operations.work.Readiness;
import dev.quoin.operations.work.StartStop;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;

/** Answers queries about bundles, and runs operations on them on one thread. */
final class BundleOperations implements Operations {
    /** The objects that answer the queries and carry out the operations. */
    record Delegates(
            BundleContext context,
            InstalledBundles bundles,
            BundleStates states,
            MissingBundles missing,
            Prerequisites prerequisites,
            FailedComponents failures,
            Readiness readiness,
            MemberTracker tracker,
            BackendMigrations moves,
            AutomaticRewrite rewrites,
            StartStop startStop,
            BundleUpdate replacement,
            BundleInstall installer,
            BundleUninstall uninstaller,
            OperationThread thread) {}

    private final Delegates delegates;
    private final OperationPolicy policy;
    private volatile OperationsConfig config;

    BundleOperations(Delegates delegates, OperationsConfig config, OperationPolicy policy) {
        this.delegates = delegates;
        this.config = config;
        this.policy = policy;
    }

    /** Returns a view whose operations have another policy. */
    BundleOperations with(OperationPolicy other) {
        return new BundleOperations(delegates, config, other);
    }

    void configure(OperationsConfig changed) {
        config = changed;
    }

    @Override
    public MemberState member() {
        Stream<String> ofFilters =
                filters().stream().filter(FilterState::failsReadiness).map(FilterState::problem);
        String unfiltered = Stream.concat(Stream.of(delegates.tracker.gateReason()), ofFilters)
                .filter(problem -> !problem.isEmpty())
                .collect(Collectors.joining("; "));
        boolean ready =
                delegates.readiness.isReady() && delegates.missing.missing().isEmpty();
        String reason = delegates.prerequisites.lacking();
        if (reason.isEmpty() && ready) {
            reason = unfiltered.isEmpty() ? delegates.prerequisites.closedPorts() : unfiltered;
        } else if (reason.isEmpty()) {
            reason = reason();
        }
        return new MemberState(
                config.name(),
                delegates.tracker.version(),
                OperationsWiring.isConfigured(config) ? OperationsWiring.directory(config) : "",
                reason.isEmpty(),
                reason,
                delegates.tracker.figures(),
                delegates.tracker.engine(),
                delegates.missing.missing());
    }

    @Override
    public List<FilterState> filters() {
        return delegates.tracker.filters();
    }

    @Override
    public List<Provider> providers() {
        return delegates.bundles.providers().list();
    }

    @Override
    public List<String> providerNotes() {
        return delegates.bundles.providers().notes();
    }

    /** Adds to the result of a stop or an uninstall that the member requires the bundle's filter. */
    private String orRequired(String bundle, String result) {
        boolean required = filters().stream()
                .anyMatch(filter -> filter.required() && filter.bundle().equals(bundle));
        return required
                ? result + "; requests wait for its filter, because the deployment or --required-filters names it"
                : result;
    }

    /** Adds to the result of a stop that requests wait for the bundle's filter. */
    private String orAwaited(String bundle, String result) {
        boolean awaited = filters().stream()
                .anyMatch(filter -> !filter.required() && filter.bundle().equals(bundle));
        return awaited
                ? result + "; requests wait for its filter until you start or uninstall the bundle"
                : orRequired(bundle, result);
    }

    private String reason() {
        String absence = delegates.missing.fullReason();
        String step = delegates.tracker.waitingFor();
        if (!step.isEmpty()) {
            return absence.isEmpty()
                    ? (delegates.tracker.hasCaughtUp() ? "" : "starting: ") + step
                    : absence + "; " + step;
        }
        if (!absence.isEmpty()) {
            return absence;
        }
        return delegates.failures.look().isEmpty() ? "the member is starting or stopping" : "a component failed";
    }

    @Override
    public Map<String, List<String>> failedComponents() {
        return delegates.failures.look();
    }

    @Override
    public List<BundleState> bundles(boolean all) {
        return delegates.states.list(all);
    }

    @Override
    public List<FeatureState> features() {
        return FeatureStates.read(delegates.context::getProperty, delegates.bundles.list(true));
    }

    @Override
    public List<InstalledBackend> backends() {
        return delegates.tracker.engines();
    }

    @Override
    public Operation start(String bundle) throws OperationException {
        Bundle target = delegates.bundles.find(bundle);
        return delegates.thread.begin(
                named("start", target), policy, operation -> delegates.startStop.start(operation, target));
    }

    @Override
    public Operation stop(String bundle) throws OperationException {
        Bundle target = delegates.bundles.find(bundle);
        if (target.equals(delegates.context.getBundle())) {
            throw new OperationException("the operations bundle cannot stop itself", "Stop the member instead.");
        }
        delegates.replacement.check(target);
        return delegates.thread.begin(
                named("stop", target),
                policy,
                operation -> orAwaited(InstalledBundles.name(target), delegates.startStop.stop(target)));
    }

    @Override
    public Operation update(String bundle, @Nullable Path file) throws OperationException {
        Bundle target = delegates.bundles.find(bundle);
        delegates.replacement.check(target);
        return delegates.thread.begin(
                named("update", target), policy, operation -> delegates.replacement.update(operation, target, file));
    }

    @Override
    public Operation revert(String bundle) throws OperationException {
        Bundle target = delegates.bundles.find(bundle);
        delegates.replacement.check(target);
        return delegates.thread.begin(
                named("revert", target), policy, operation -> delegates.replacement.revert(operation, target));
    }

    @Override
    public Operation install(List<Path> files) throws OperationException {
        String names =
                files.stream().map(file -> String.valueOf(file.getFileName())).collect(Collectors.joining(", "));
        return delegates.thread.begin(
                "install " + names, policy, operation -> delegates.installer.install(operation, files));
    }

    @Override
    public Operation uninstall(String bundle) throws OperationException {
        Bundle target = delegates.bundles.find(bundle);
        delegates.replacement.check(target);
        if (delegates.moves.underWay().isPresent()) {
            throw new OperationException(
                    "busy: the store is being copied", "Wait for it (quoin follow) or cancel it (quoin cancel).");
        }
        return delegates.thread.begin(
                named("uninstall", target),
                policy,
                operation ->
                        orRequired(InstalledBundles.name(target), delegates.uninstaller.uninstall(operation, target)));
    }

    @Override
    public List<String> settingsProblems() {
        List<String> problems = new ArrayList<>(delegates.tracker.settingsProblems());
        dataWarning().ifPresent(problems::add);
        String engine = spelled(config.storage$_$backend());
        List<String> installed = engineNames();
        if (!engine.isEmpty() && !installed.isEmpty() && !installed.contains(engine)) {
            problems.add(
                    "storage-backend: no storage engine " + engine + " is installed; installed engines: " + installed);
        }
        return problems;
    }

    private List<String> engineNames() {
        return backends().stream().map(InstalledBackend::name).toList();
    }

    /** The name of the engine that a user means, in whatever letter case. */
    private String spelled(String written) {
        return EngineNames.spelled(written, engineNames());
    }

    @Override
    public List<Problem> problems() {
        return Stream.concat(HostProblems.read(delegates.context).stream(), delegates.tracker.statusProblems().stream())
                .toList();
    }

    Optional<String> dataWarning() {
        return KarafData.warning(
                delegates.context.getProperty(KarafData.PROPERTY), Path.of(OperationsWiring.directory(config)));
    }

    @Override
    public Operation switchBackend(String written) throws OperationException {
        String engine = spelled(written);
        Duration trial = delegates.bundles.has("backend." + engine) ? Duration.ZERO : Trial.QUIET;
        return switchBackend(engine, trial, new CallCounter(CallCounter.Kind.ENGINE, ""));
    }

    Operation switchBackend(String written, Duration trial, CallCounter calls) throws OperationException {
        String engine = spelled(written);
        delegates.moves.check(engine);
        return delegates.thread.beginCancellable(
                "switch to " + engine, policy, operation -> delegates.moves.switchTo(operation, engine, trial, calls));
    }

    @Override
    public Operation defragment() throws OperationException {
        return delegates.thread.beginCancellable("defragment", policy, delegates.moves::defragment);
    }

    @Override
    public Operation rewrite() throws OperationException {
        return delegates.rewrites.joinOrBegin();
    }

    @Override
    public Optional<Operation> latest() {
        Optional<Operation> own = delegates.thread.latest();
        boolean idle = own.map(operation -> operation.step().isLast()).orElse(true);
        return idle ? delegates.moves.underWay().or(() -> own) : own;
    }

    private static String named(String verb, Bundle target) {
        return verb + ' ' + InstalledBundles.name(target);
    }
}
