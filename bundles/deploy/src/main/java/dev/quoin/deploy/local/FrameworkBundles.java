package dev.quoin.deploy.local;

import dev.quoin.api.backend.InstalledBackend;
import dev.quoin.api.deploy.ManagedBundles;
import dev.quoin.api.operations.Operation;
import dev.quoin.api.operations.OperationException;
import dev.quoin.api.operations.Operations;
import dev.quoin.api.providers.CoreService;
import dev.quoin.api.trial.CallCounter;
import dev.quoin.common.datadir.EngineNames;
import dev.quoin.common.manifest.BundleManifest;
import dev.quoin.deploy.format.Artifact;
import dev.quoin.deploy.format.Content;
import dev.quoin.deploy.format.DeployException;
import dev.quoin.deploy.plan.Change;
import dev.quoin.deploy.plan.Inventory;
import dev.quoin.deploy.rollout.BundleAccess;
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
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;

/** Changes the member's bundles through {@link Operations}, so that each change has the checks and the rollback of a local command. */
public final class FrameworkBundles implements BundleAccess {
    private final BundleContext context;
    private final Services services;
    private final JarStore jars;
    private final Configurations configurations;
    private final ManifestResolver resolver;
    private final OperationRunner runner;
    private final FileHashes hashes = new FileHashes();

    public FrameworkBundles(BundleContext context, Services services, JarStore jars, Configurations configurations) {
        this.context = context;
        this.services = services;
        this.jars = jars;
        this.configurations = configurations;
        resolver = new ManifestResolver(context);
        runner = new OperationRunner(services, jars);
    }

    @Override
    public String processId() {
        return context.getProperty(Constants.FRAMEWORK_UUID);
    }

    @Override
    public String stuck() {
        return services.stuck();
    }

    @Override
    public void limitSteps(Duration stepTimeout, BooleanSupplier abandoned) {
        services.stepTimeout = stepTimeout;
        services.abandoned = abandoned;
    }

    @Override
    public Inventory inventory() throws DeployException {
        return inventory(services.awaitIdleBundles());
    }

    /** Returns what is installed at this moment, even in the middle of an operation. */
    Inventory inventory(ManagedBundles managed) throws DeployException {
        Set<String> active = namesInState(Bundle.ACTIVE | Bundle.STARTING);
        Map<String, Inventory.Installed> bundles = new TreeMap<>();
        for (Map.Entry<String, ManagedBundles.Jars> entry : managed.jars().entrySet()) {
            String name = entry.getKey();
            Path original = entry.getValue().original();
            bundles.put(
                    name,
                    new Inventory.Installed(
                            hash(name, entry.getValue().current()),
                            original == null ? "" : hash(name, original),
                            active.contains(name)));
        }
        String engine = managed.operations().backends().stream()
                .filter(InstalledBackend::active)
                .map(InstalledBackend::name)
                .findFirst()
                .orElse("");
        return new Inventory(managed.hosted(), bundles, engine);
    }

    private String hash(String bundle, Path jar) throws DeployException {
        try {
            return hashes.of(jar);
        } catch (IOException e) {
            throw new DeployException(
                    "cannot read the jar of " + bundle + ": " + FailureText.of(e)
                            + "; if it was removed, restart the member",
                    e);
        }
    }

    private Set<String> namesInState(int states) {
        return Stream.of(context.getBundles())
                .filter(bundle -> (bundle.getState() & states) != 0)
                .map(Bundle::getSymbolicName)
                .collect(Collectors.toCollection(HashSet::new));
    }

    @Override
    public Optional<String> whyUnresolved(Inventory planned) throws DeployException {
        ManagedBundles managed = services.awaitBundles();
        Map<String, ManagedBundles.Jars> files = managed.jars();
        Inventory now = inventory(managed);
        // A bundle that does not resolve today is not the deployment's fault, unless the deployment replaces it.
        Set<String> excused = namesInState(Bundle.INSTALLED);
        Map<String, Path> chosen = new TreeMap<>();
        planned.bundles().forEach((name, wanted) -> {
            ManagedBundles.Jars own = files.get(name);
            Inventory.Installed installed = now.bundles().get(name);
            if (own != null && installed != null && installed.sha256().equals(wanted.sha256())) {
                chosen.put(name, own.current());
            } else if (own != null && wanted.isOriginal()) {
                chosen.put(name, Objects.requireNonNull(own.original()));
                excused.remove(name);
            } else {
                chosen.put(name, jars.path(wanted.sha256()));
                excused.remove(name);
            }
        });
        return resolver.whyUnresolved(chosen, excused);
    }

    @Override
    public Map<String, Set<String>> configurationPids() throws DeployException {
        return services.awaitBundles().configurationPids();
    }

    @Override
    public Set<String> withDependents(Set<String> bundles) throws DeployException {
        Set<String> all = new TreeSet<>(services.awaitBundles().withDependents(bundles));
        for (String bundle : bundles) {
            if (restartsMember(bundle)) {
                // The member's core has no counter of its own, so its trial counts the requests where they arrive.
                all.add("dev.quoin.v3");
            }
        }
        return all;
    }

    @Override
    public boolean restartsMember(String bundle) throws DeployException {
        return services.awaitBundles().restartsMember(bundle);
    }

    @Override
    public boolean mayProvide(Artifact bundle) throws DeployException {
        return jars.has(bundle.sha256()) && CoreService.mayBeProvidedBy(manifest(bundle)::header);
    }

    /** Returns the manifest of a stored jar. */
    BundleManifest manifest(Artifact bundle) throws DeployException {
        try {
            return BundleManifest.read(jars.path(bundle.sha256()));
        } catch (IOException e) {
            throw new DeployException("cannot read the jar of " + bundle.label() + ": " + FailureText.of(e), e);
        }
    }

    @Override
    public Artifact preserve(String bundle) throws DeployException {
        ManagedBundles.Jars installed = services.awaitIdleBundles().jars().get(bundle);
        return jars.add(Objects.requireNonNull(installed).current());
    }

    @Override
    public void setFallback(Content content, List<String> managed, String engine) throws DeployException {
        Map<String, Optional<Path>> files = new TreeMap<>();
        managed.forEach(name -> files.put(name, Optional.empty()));
        for (Artifact bundle : inventory().applicable(content)) {
            if (jars.has(bundle.sha256())) {
                files.put(bundle.name(), Optional.of(jars.path(bundle.sha256())));
            } else {
                // Without the jar to return to, the launcher leaves the bundle as it finds it, and does not remove it.
                files.remove(bundle.name());
            }
        }
        try {
            services.awaitBundles().setFallback(files, engine);
        } catch (OperationException e) {
            throw new DeployException(e.reason(), e);
        }
    }

    @Override
    public void apply(Change change, Swap swap, boolean repeated, Consumer<String> progress) throws DeployException {
        Optional<Operation> last = services.awaitIdleBundles().operations().latest();
        if (repeated && last.isPresent()) {
            // The first attempt restarted this bundle or operations, so nobody has seen its result yet.
            OperationRunner.requireSuccess(change, last.orElseThrow().step());
        }
        ConfigurationSwap listener = new ConfigurationSwap(configurations, change.name(), swap);
        context.addBundleListener(listener);
        try {
            runner.run(change, managed -> runner.begin(managed.operations(), change), progress);
        } finally {
            context.removeBundleListener(listener);
        }
        listener.requireSuccess();
    }

    @Override
    public long switchEngine(String engine, Duration trial, Consumer<String> progress) throws DeployException {
        CallCounter calls = new CallCounter(CallCounter.Kind.ENGINE, "");
        // The switch may have been planned while the member was starting, and did not know its engine yet.
        if (!EngineNames.same(inventory().engine(), engine)) {
            runner.run(
                    Change.of(Change.Kind.SWITCH, engine),
                    managed -> managed.switchBackend(engine, trial, calls),
                    progress);
        }
        return calls.requests();
    }
}
