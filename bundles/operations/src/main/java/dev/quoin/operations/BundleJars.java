package dev.quoin.operations;

import dev.quoin.api.deploy.ManagedBundles;
import dev.quoin.api.operations.Operation;
import dev.quoin.api.operations.OperationException;
import dev.quoin.api.trial.CallCounter;
import dev.quoin.operations.bundles.BundleDependencies;
import dev.quoin.operations.bundles.Components;
import dev.quoin.operations.bundles.InstalledBundles;
import dev.quoin.operations.work.AddedBundles;
import dev.quoin.operations.work.OpenDeployment;
import dev.quoin.operations.work.OperationPolicy;
import dev.quoin.operations.work.Overrides;
import dev.quoin.operations.work.PluginCalls;
import dev.quoin.operations.work.UpdateCheck;
import dev.quoin.os.FailureText;
import dev.quoin.settings.update.FallbackJars;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;

/** Serves the bundle {@code deploy}: it finds the bundles' jars and dependencies, and guards their changes. */
record BundleJars(
        InstalledBundles bundles,
        AddedBundles added,
        Overrides overrides,
        BundleOperations operations,
        Components components,
        MemberTracker tracker,
        UpdateCheck check,
        PluginCalls calls,
        OpenDeployment deployment)
        implements ManagedBundles {
    @Override
    public boolean hosted() {
        return !added.isUsed();
    }

    @Override
    public Map<String, Jars> jars() {
        Map<String, Jars> jars = new TreeMap<>();
        for (Bundle bundle : bundles.list(true)) {
            String location = bundle.getLocation().replaceFirst("^reference:", "");
            if (!hosted() && location.startsWith("file:")) {
                Path installed = Path.of(URI.create(location));
                jars.put(
                        InstalledBundles.name(bundle),
                        new Jars(overrides.of(bundle).orElse(installed), added.contains(bundle) ? null : installed));
            }
        }
        return jars;
    }

    @Override
    public List<CallCounter> counters() {
        return calls.counters();
    }

    @Override
    public List<String> failures() {
        return calls.failures();
    }

    @Override
    public ManagedBundles withStepTimeout(Duration stepTimeout) {
        BundleOperations deployed = operations().with(new OperationPolicy(stepTimeout, true));
        return new BundleJars(bundles, added, overrides, deployed, components, tracker, check, calls, deployment);
    }

    @Override
    public String interruptPlugins() {
        return calls.deadlines().interrupt(false);
    }

    @Override
    public String stuck() {
        return calls.deadlines().stuck();
    }

    @Override
    public Operation switchBackend(String engine, Duration time, CallCounter counter) throws OperationException {
        return operations().switchBackend(engine, time, counter);
    }

    @Override
    public boolean restartsMember(String bundle) {
        BundleDependencies needs = new BundleDependencies(bundles, components);
        return dependents(bundle)
                .anyMatch(one -> check.holdsPorts(one) || needs.isRequiredByMember(one, tracker.engine()));
    }

    @Override
    public Map<String, Set<String>> configurationPids() {
        Map<String, Set<String>> pids = new TreeMap<>();
        bundles.list(true)
                .forEach(bundle -> pids.put(InstalledBundles.name(bundle), components.configurationPids(bundle)));
        return pids;
    }

    @Override
    public Set<String> withDependents(Collection<String> names) {
        Set<String> all = new TreeSet<>(names);
        names.stream().flatMap(this::dependents).map(InstalledBundles::name).forEach(all::add);
        return all;
    }

    private Stream<Bundle> dependents(String name) {
        return named(name)
                .flatMap(bundle -> BundleDependencies.withDependents(bundle).stream())
                .filter(bundle -> bundle.getState() != Bundle.UNINSTALLED);
    }

    private Stream<Bundle> named(String name) {
        return bundles.list(true).stream()
                .filter(bundle -> InstalledBundles.name(bundle).equals(name));
    }

    @Override
    public void setFallback(Map<String, Optional<Path>> jars, String engine) throws OperationException {
        if (hosted()) {
            return;
        }
        List<String> engines = engine.isEmpty() ? List.of(tracker.engine()) : List.of(tracker.engine(), engine);
        Map<Path, Optional<Path>> sources = new HashMap<>();
        Set<String> removed = new TreeSet<>();
        for (Map.Entry<String, Optional<Path>> jar : jars.entrySet()) {
            String name = jar.getKey();
            Bundle own = named(name)
                    .filter(bundle -> !added.contains(bundle))
                    .findFirst()
                    .orElse(null);
            if (own != null) {
                sources.put(Objects.requireNonNull(overrides.place(own)), jar.getValue());
            } else if (jar.getValue().isPresent()
                    || dependents(name).noneMatch(bundle -> BundleDependencies.mayOfferEngine(bundle, engines))) {
                sources.put(added.place(name), jar.getValue());
                sources.put(overrides.placeOfAdded(name), Optional.empty());
                if (jar.getValue().isEmpty()) {
                    removed.add(name);
                }
            }
        }
        FallbackJars fallback = new FallbackJars(added.dataDirectory());
        try {
            fallback.write(sources);
        } catch (IOException e) {
            throw new OperationException(
                    "cannot write " + fallback.file() + ": " + FailureText.of(e, fallback.file()),
                    "Check free space and write permission.",
                    e);
        }
        deployment.set(jars.values().stream().flatMap(Optional::stream).collect(Collectors.toSet()), removed);
    }
}
