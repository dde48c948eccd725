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
import dev.quoin.api.status.StatusProblems;
import dev.quoin.api.trial.CallCounter;
import dev.quoin.operations.admin.ProviderList;
import dev.quoin.operations.bundles.BundleStates;
import dev.quoin.operations.bundles.FailedComponents;
import dev.quoin.operations.bundles.InstalledBundles;
import dev.quoin.operations.bundles.MissingBundles;
import dev.quoin.operations.work.BundleInstall;
import dev.quoin.operations.work.BundleUninstall;
import dev.quoin.operations.work.BundleUpdate;
import dev.quoin.operations.work.LocalTrial;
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
final class BundleOperations implements Operations, StatusProblems, ProviderList {
    record Tools(
            BundleContext context,
            InstalledBundles bundles,
            BundleStates states,
            MissingBundles missing,
            Prerequisites prerequisites,
            FailedComponents failures,
            Readiness readiness,
            MemberTracker tracker,
            BackendMigrations moves,
            StartStop startStop,
            BundleUpdate replacement,
            BundleInstall installer,
            BundleUninstall uninstaller,
            OperationThread thread) {}

    private final Tools tools;
    private final OperationPolicy policy;
    private volatile OperationsConfig config;

    BundleOperations(Tools tools, OperationsConfig config, OperationPolicy policy) {
        this.tools = tools;
        this.config = config;
        this.policy = policy;
    }

    /** Returns a view whose operations have another policy. */
    BundleOperations with(OperationPolicy other) {
        return new BundleOperations(tools, config, other);
    }

    void configure(OperationsConfig changed) {
        config = changed;
    }

    @Override
    public MemberState member() {
        Stream<String> ofFilters =
                filters().stream().filter(FilterState::failsReadiness).map(FilterState::problem);
        String unfiltered = Stream.concat(Stream.of(tools.tracker.gateReason()), ofFilters)
                .filter(problem -> !problem.isEmpty())
                .collect(Collectors.joining("; "));
        boolean ready = tools.readiness.isReady() && tools.missing.missing().isEmpty();
        String reason = tools.prerequisites.lacking();
        if (reason.isEmpty() && ready) {
            reason = unfiltered.isEmpty() ? tools.prerequisites.closedPorts() : unfiltered;
        } else if (reason.isEmpty()) {
            reason = reason();
        }
        return new MemberState(
                config.name(),
                tools.tracker.version(),
                OperationsWiring.isConfigured(config) ? OperationsWiring.directory(config) : "",
                reason.isEmpty(),
                reason,
                tools.tracker.figures(),
                tools.tracker.engine(),
                tools.missing.missing());
    }

    @Override
    public List<FilterState> filters() {
        return tools.tracker.filters();
    }

    @Override
    public List<Provider> providers() {
        return tools.bundles.providers().list();
    }

    /** Adds to the result of a stop or an uninstall that the member requires the bundle's filter. */
    private String orRequired(String bundle, String result) {
        boolean required = filters().stream()
                .anyMatch(filter -> filter.required() && filter.bundle().equals(bundle));
        return required
                ? result + "; requests wait for its filter, because the deployment or --required-filters names it"
                : result;
    }

    private String reason() {
        String absence = tools.missing.fullReason();
        String step = tools.tracker.waitingFor();
        if (!step.isEmpty()) {
            return absence.isEmpty() ? (tools.tracker.hasCaughtUp() ? "" : "starting: ") + step : absence + "; " + step;
        }
        if (!absence.isEmpty()) {
            return absence;
        }
        return tools.failures.look().isEmpty() ? "the member is starting or stopping" : "a component failed";
    }

    @Override
    public Map<String, List<String>> failedComponents() {
        return tools.failures.look();
    }

    @Override
    public List<BundleState> bundles(boolean all) {
        return tools.states.list(all);
    }

    @Override
    public List<FeatureState> features() {
        return FeatureStates.read(tools.context::getProperty, tools.bundles.list(true));
    }

    @Override
    public List<InstalledBackend> backends() {
        return tools.tracker.engines();
    }

    @Override
    public Operation start(String bundle) throws OperationException {
        Bundle target = tools.bundles.find(bundle);
        return tools.thread.begin(
                named("start", target), policy, operation -> tools.startStop.start(operation, target));
    }

    @Override
    public Operation stop(String bundle) throws OperationException {
        Bundle target = tools.bundles.find(bundle);
        if (target.equals(tools.context.getBundle())) {
            throw new OperationException("the operations bundle cannot stop itself", "Stop the member instead.");
        }
        tools.replacement.check(target);
        return tools.thread.begin(
                named("stop", target),
                policy,
                operation -> orRequired(InstalledBundles.name(target), tools.startStop.stop(target)));
    }

    @Override
    public Operation update(String bundle, @Nullable Path file) throws OperationException {
        Bundle target = tools.bundles.find(bundle);
        tools.replacement.check(target);
        return tools.thread.begin(
                named("update", target), policy, operation -> tools.replacement.update(operation, target, file));
    }

    @Override
    public Operation revert(String bundle) throws OperationException {
        Bundle target = tools.bundles.find(bundle);
        tools.replacement.check(target);
        return tools.thread.begin(
                named("revert", target), policy, operation -> tools.replacement.revert(operation, target));
    }

    @Override
    public Operation install(List<Path> files) throws OperationException {
        String names =
                files.stream().map(file -> String.valueOf(file.getFileName())).collect(Collectors.joining(", "));
        return tools.thread.begin("install " + names, policy, operation -> tools.installer.install(operation, files));
    }

    @Override
    public Operation uninstall(String bundle) throws OperationException {
        Bundle target = tools.bundles.find(bundle);
        tools.replacement.check(target);
        if (tools.moves.underWay().isPresent()) {
            throw new OperationException(
                    "busy: the store is being copied", "Wait for it (quoin follow) or cancel it (quoin cancel).");
        }
        return tools.thread.begin(
                named("uninstall", target),
                policy,
                operation -> orRequired(InstalledBundles.name(target), tools.uninstaller.uninstall(operation, target)));
    }

    @Override
    public List<String> settingsProblems() {
        List<String> problems = new ArrayList<>(tools.tracker.settingsProblems());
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
        String name = written.strip();
        List<String> installed = engineNames();
        return installed.contains(name)
                ? name
                : installed.stream().filter(name::equalsIgnoreCase).findFirst().orElse(name);
    }

    @Override
    public List<String> problems() {
        return Stream.concat(HostProblems.read(tools.context).stream(), tools.tracker.statusProblems().stream())
                .toList();
    }

    Optional<String> dataWarning() {
        return KarafData.warning(
                tools.context.getProperty(KarafData.PROPERTY), Path.of(OperationsWiring.directory(config)));
    }

    @Override
    public Operation switchBackend(String written) throws OperationException {
        String engine = spelled(written);
        Duration trial = tools.bundles.has("backend." + engine) ? Duration.ZERO : LocalTrial.QUIET;
        return switchBackend(engine, trial, new CallCounter(CallCounter.Kind.ENGINE, ""));
    }

    Operation switchBackend(String engine, Duration trial, CallCounter calls) throws OperationException {
        tools.moves.check(engine);
        return tools.thread.beginCancellable(
                "switch to " + engine, policy, operation -> tools.moves.switchTo(operation, engine, trial, calls));
    }

    @Override
    public Operation defragment() throws OperationException {
        return tools.thread.beginCancellable("defragment", policy, tools.moves::defragment);
    }

    @Override
    public Optional<Operation> latest() {
        Optional<Operation> own = tools.thread.latest();
        boolean idle = own.map(operation -> operation.step().isLast()).orElse(true);
        return idle ? tools.moves.underWay().or(() -> own) : own;
    }

    private static String named(String verb, Bundle target) {
        return verb + ' ' + InstalledBundles.name(target);
    }
}
