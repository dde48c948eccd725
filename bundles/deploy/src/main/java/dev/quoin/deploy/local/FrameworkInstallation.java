package dev.quoin.deploy.local;

import dev.quoin.api.backend.InstalledBackend;
import dev.quoin.api.deploy.ManagedBundles;
import dev.quoin.api.operations.Operation;
import dev.quoin.api.operations.OperationException;
import dev.quoin.api.operations.Operations;
import dev.quoin.api.providers.CoreService;
import dev.quoin.api.server.FilterState;
import dev.quoin.api.server.Member;
import dev.quoin.api.trial.CallCounter;
import dev.quoin.api.trial.Trial;
import dev.quoin.common.manifest.BundleManifest;
import dev.quoin.deploy.format.Artifact;
import dev.quoin.deploy.format.Content;
import dev.quoin.deploy.format.DeployException;
import dev.quoin.deploy.format.Sample;
import dev.quoin.deploy.plan.Change;
import dev.quoin.deploy.plan.Inventory;
import dev.quoin.deploy.rollout.Installation;
import dev.quoin.os.FailureText;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;

/** Changes the member through {@link Operations}, so that each change has the checks and the rollback of a local command. */
public final class FrameworkInstallation implements Installation {

    private static final long SETTLING_POLL_MILLIS = 100;

    private final BundleContext context;
    private final Services services;
    private final JarStore jars;
    private final Configurations configurations;
    private final GateRegistration gate;
    private final ManifestResolver trial;
    private final OperationRunner runner;
    private final RequestTrial requests;
    private final FileHashes hashes = new FileHashes();
    private BooleanSupplier abandoned = () -> false;
    private @Nullable Trial lastWatch;

    public FrameworkInstallation(
            BundleContext context,
            Services services,
            JarStore jars,
            Configurations configurations,
            GateRegistration gate) {
        this.context = context;
        this.services = services;
        this.jars = jars;
        this.configurations = configurations;
        this.gate = gate;
        trial = new ManifestResolver(context);
        runner = new OperationRunner(services, jars);
        requests = new RequestTrial(context, services);
    }

    /** Waits until the bundle {@code operations} runs, but not for its operation, which a rollback may have to end. */
    ManagedBundles present() throws DeployException {
        return runner.present();
    }

    private ManagedBundles idle() throws DeployException {
        return runner.idle();
    }

    @Override
    public String process() {
        return context.getProperty(Constants.FRAMEWORK_UUID);
    }

    @Override
    public String stuck() {
        return services.guards().map(ManagedBundles::stuck).orElse("");
    }

    @Override
    public void limit(Duration stepTimeout, BooleanSupplier condition) {
        services.stepTimeout = stepTimeout;
        abandoned = condition;
        lastWatch = null;
    }

    @Override
    public void setFallback(Content content, List<String> managed, String engine) throws DeployException {
        Map<String, Optional<Path>> files = new TreeMap<>();
        managed.forEach(name -> files.put(name, Optional.empty()));
        for (Artifact bundle : inventory().applicable(content)) {
            if (jars.has(bundle.sha256())) {
                files.put(bundle.name(), Optional.of(jars.path(bundle.sha256())));
            } else {
                files.remove(bundle.name());
            }
        }
        try {
            present().setFallback(files, engine);
        } catch (OperationException e) {
            throw new DeployException(e.reason(), e);
        }
    }

    @Override
    public Map<String, Set<String>> readers() throws DeployException {
        return present().configurationPids();
    }

    @Override
    public Set<String> withDependents(Set<String> bundles) throws DeployException {
        Set<String> all = new TreeSet<>(present().withDependents(bundles));
        for (String bundle : bundles) {
            if (restartsMember(bundle)) {
                // The member's own requests are counted where they arrive.
                all.add("dev.quoin.v3");
            }
        }
        return all;
    }

    @Override
    public boolean restartsMember(String bundle) throws DeployException {
        return present().restartsMember(bundle);
    }

    @Override
    public void check(List<Sample> samples) throws DeployException {
        for (Sample sample : samples) {
            requests.check(sample);
        }
    }

    @Override
    public long watch(List<String> bundles, Duration time, Runnable release, Consumer<String> progress)
            throws DeployException {
        Trial watch = new Trial(requests, bundles);
        lastWatch = watch;
        release.run();
        return requests.follow(watch, time, abandoned, progress);
    }

    @Override
    public void hold(List<String> bundles) {
        services.requireRunning();
        gate.hold(bundles);
    }

    @Override
    public Inventory inventory() throws DeployException {
        return inventory(idle());
    }

    Inventory inventory(ManagedBundles managed) throws DeployException {
        Set<String> active = named(Bundle.ACTIVE | Bundle.STARTING);
        Map<String, Inventory.Installed> bundles = new TreeMap<>();
        for (Map.Entry<String, ManagedBundles.Jars> entry : managed.jars().entrySet()) {
            Path original = entry.getValue().original();
            try {
                bundles.put(
                        entry.getKey(),
                        new Inventory.Installed(
                                hashes.of(entry.getValue().current()),
                                original == null ? "" : hashes.of(original),
                                active.contains(entry.getKey())));
            } catch (IOException e) {
                throw new DeployException(
                        "cannot read the jar of " + entry.getKey() + ": " + FailureText.of(e)
                                + "; if it was removed, restart the member",
                        e);
            }
        }
        String engine = managed.operations().backends().stream()
                .filter(InstalledBackend::active)
                .map(InstalledBackend::name)
                .findFirst()
                .orElse("");
        return new Inventory(managed.hosted(), bundles, engine);
    }

    private Set<String> named(int states) {
        return Stream.of(context.getBundles())
                .filter(bundle -> (bundle.getState() & states) != 0)
                .map(Bundle::getSymbolicName)
                .collect(Collectors.toCollection(HashSet::new));
    }

    @Override
    public Optional<String> problem(Inventory planned) throws DeployException {
        ManagedBundles managed = present();
        Map<String, ManagedBundles.Jars> files = managed.jars();
        Inventory now = inventory(managed);
        Set<String> excused = named(Bundle.INSTALLED);
        Map<String, Path> chosen = new TreeMap<>();
        planned.bundles().forEach((name, bundle) -> {
            ManagedBundles.Jars own = files.get(name);
            Inventory.Installed installed = now.bundles().get(name);
            if (own != null && installed != null && installed.sha256().equals(bundle.sha256())) {
                chosen.put(name, own.current());
            } else {
                chosen.put(
                        name,
                        own != null && bundle.isOriginal()
                                ? Objects.requireNonNull(own.original())
                                : jars.path(bundle.sha256()));
                excused.remove(name);
            }
        });
        return trial.problem(chosen, excused);
    }

    /** Returns whether a stored jar may be wired to the package of a type. */
    boolean mayUse(Artifact bundle, Class<?> type) throws DeployException {
        BundleManifest manifest = headers(bundle);
        return manifest.mayImport(type.getPackageName()) || manifest.requiresBundles();
    }

    @Override
    public boolean mayProvide(Artifact bundle) throws DeployException {
        return jars.has(bundle.sha256()) && CoreService.mayBeProvidedBy(headers(bundle)::header);
    }

    private BundleManifest headers(Artifact bundle) throws DeployException {
        try {
            return BundleManifest.read(jars.path(bundle.sha256()));
        } catch (IOException e) {
            throw new DeployException("cannot read the jar of " + bundle.label() + ": " + FailureText.of(e), e);
        }
    }

    @Override
    public Artifact preserve(String bundle) throws DeployException {
        return jars.add(Objects.requireNonNull(idle().jars().get(bundle)).current());
    }

    @Override
    public long switchEngine(String engine, Duration time, Consumer<String> progress) throws DeployException {
        // The engine is not known while the member starts.
        settle(() -> "");
        CallCounter calls = new CallCounter(CallCounter.Kind.ENGINE, "");
        if (!inventory().engine().equals(engine)) {
            runner.run(
                    Change.of(Change.Kind.SWITCH, engine),
                    managed -> managed.switchBackend(engine, time, calls),
                    abandoned,
                    progress);
        }
        return calls.requests();
    }

    @Override
    public void apply(Change change, Swap swap, boolean repeated, Consumer<String> progress) throws DeployException {
        Optional<Operation> earlier = idle().operations().latest();
        if (repeated && earlier.isPresent()) {
            OperationRunner.requireSuccess(change, earlier.orElseThrow().step());
        }
        ConfigurationSwap listener = new ConfigurationSwap(configurations, change.name(), swap);
        context.addBundleListener(listener);
        try {
            runner.run(change, managed -> runner.begin(managed.operations(), change), abandoned, progress);
        } finally {
            context.removeBundleListener(listener);
        }
        listener.requireSuccess();
    }

    @Override
    public List<String> unconfigured(Content content) throws DeployException {
        return Stream.concat(configurations.differing(content).stream(), configurations.obsolete(content).stream())
                .toList();
    }

    @Override
    public void configure(Content content, List<String> pids) throws DeployException {
        configurations.write(content, pids);
    }

    @Override
    public List<String> broken() throws DeployException {
        Operations operations = idle().operations();
        return Stream.concat(
                        operations.failedComponents().keySet().stream(),
                        absentFilters(operations).map(FilterState::bundle))
                .distinct()
                .toList();
    }

    private static Stream<FilterState> absentFilters(Operations operations) {
        return operations.filters().stream().filter(filter -> !works(filter));
    }

    private static boolean works(FilterState filter) {
        return !filter.failsReadiness() && filter.condition() != FilterState.Condition.UPDATING;
    }

    private static boolean hasFilter(Operations operations, String bundle) {
        return operations.filters().stream()
                .anyMatch(filter -> works(filter)
                        && (filter.bundle().equals(bundle) || filter.bundle().equals("dev.quoin." + bundle)));
    }

    @Override
    public void verify(Content content, List<String> excused) throws DeployException {
        settle(() -> {
            Operations operations = idle().operations();
            requireComponents(operations, excused);
            return Stream.concat(
                            absentFilters(operations)
                                    .filter(filter -> !excused.contains(filter.bundle()))
                                    .map(FilterState::problem),
                            content.requiredFilters().stream()
                                    .filter(name -> !hasFilter(operations, name))
                                    .map(
                                            name -> "the required filter " + name
                                                    + " is not active; check that its bundle has a filter and its configuration"))
                    .findFirst()
                    .orElse("");
        });
    }

    @Override
    public void recheck(List<String> excused) throws DeployException {
        String failure = lastWatch == null ? "" : lastWatch.failure();
        ManagedBundles managed = services.bundles.get();
        if (!failure.isEmpty()) {
            throw new DeployException(failure);
        } else if (managed != null && !OperationRunner.isBusy(managed.operations())) {
            requireComponents(managed.operations(), excused);
        }
    }

    private static void requireComponents(Operations operations, List<String> excused) throws DeployException {
        for (var failed : operations.failedComponents().entrySet()) {
            if (!excused.contains(failed.getKey())) {
                throw new DeployException(failed.getKey() + ": " + String.join("; ", failed.getValue()));
            }
        }
    }

    private interface Probe {
        /** Returns a problem that may pass, or the empty string. */
        String problem() throws DeployException;
    }

    /** Waits until the member serves and the probe is content. Time without a leader is not the deployment's fault, and does not count. */
    private void settle(Probe probe) throws DeployException {
        long since = System.nanoTime();
        while (true) {
            Member member = services.member.get();
            String problem = member != null && member.serving()
                    ? probe.problem()
                    : "the member does not serve; 'quoin status' on it shows why";
            if (problem.isEmpty()) {
                return;
            } else if (abandoned.getAsBoolean()) {
                throw new DeployException(problem);
            } else if (member != null
                    && (member.serving()
                            ? !member.hasLeader()
                            : !member.waitingFor().isEmpty())) {
                since = System.nanoTime();
            } else if (System.nanoTime() - since > services.stepTimeout.toNanos()) {
                // A component may hang on a thread of SCR or of the member.
                String hanging = present().interruptPlugins();
                throw new DeployException(hanging.isEmpty() ? problem : hanging);
            }
            services.pause(SETTLING_POLL_MILLIS);
        }
    }

    @Override
    public void gate(String reason, List<String> requiredFilters, boolean active) {
        services.requireRunning();
        gate.set(reason, requiredFilters, active);
    }
}
