package dev.quoin.deploy.local;

import dev.quoin.api.backend.InstalledBackend;
import dev.quoin.api.deploy.ManagedBundles;
import dev.quoin.api.operations.BundleState;
import dev.quoin.api.operations.Operations;
import dev.quoin.common.datadir.EngineNames;
import dev.quoin.common.manifest.BundleManifest;
import dev.quoin.deploy.format.Artifact;
import dev.quoin.deploy.format.Content;
import dev.quoin.deploy.format.DeployException;
import dev.quoin.deploy.format.Inspection;
import dev.quoin.deploy.plan.Change;
import dev.quoin.deploy.plan.ChangePlanner;
import dev.quoin.deploy.plan.Inventory;
import dev.quoin.deploy.rollout.LocalState;
import dev.quoin.deploy.rollout.StateStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Compares the member with a deployment, and changes nothing. Thread-safe. */
public record Inspector(Services services, FrameworkBundles bundles, Configurations configurations, StateStore store) {
    private static final String HOSTED = "its host manages the bundles, so the deployment's bundles are not installed";

    /** Returns how the member differs from the content that it last reached. It does not wait for an operation to end. */
    public Inspection inspect() {
        ManagedBundles managed = services.bundles.get();
        LocalState state = store.get();
        Content running = state.running();
        try {
            if (managed == null) {
                throw new DeployException(
                        "the bundle operations is not running; 'quoin bundles' on the member shows its state");
            }
            Inventory inventory = bundles.inventory(managed);
            Map<String, String> originals = new TreeMap<>();
            List<String> notes = new ArrayList<>(notApplied(inventory, running));
            inventory.bundles().forEach((name, bundle) -> {
                if (!bundle.isAdded()) {
                    originals.put(name, bundle.original());
                }
                if (!bundle.isOriginal() && !state.managed().contains(name)) {
                    notes.add(name + " was " + (bundle.isAdded() ? "installed" : "updated")
                            + " locally, and is not in the deployment");
                }
            });
            notes.addAll(waiting(managed.operations(), running));
            return new Inspection(
                    inventory.engine(),
                    originals,
                    state.intent().open() ? List.of() : differences(inventory, running),
                    notes,
                    managed.failures());
        } catch (DeployException e) {
            return new Inspection("", Map.of(), List.of(e.reason()), List.of(), List.of());
        }
    }

    /** A component that waits does not fail a rollout, since it may be optional, but its PID may also be misspelt. */
    private static List<String> waiting(Operations operations, Content running) {
        List<String> deployed = running.bundleNames();
        return operations.bundles(false).stream()
                .filter(bundle ->
                        bundle.condition() == BundleState.Condition.WAITING && deployed.contains(bundle.name()))
                .map(bundle -> "a component of " + bundle.name() + " is not running: " + bundle.reason())
                .toList();
    }

    private List<String> differences(Inventory inventory, Content running) {
        List<String> found = new ArrayList<>();
        for (Change change : new ChangePlanner(running, List.of()).outstanding(inventory)) {
            // A member that is starting has no engine yet, which is no difference.
            if (change.kind() != Change.Kind.SWITCH || !inventory.engine().isEmpty()) {
                found.add("the member was changed locally; applying the deployment again would " + change.describe());
            }
        }
        try {
            configurations
                    .differing(running)
                    .forEach(pid -> found.add("the configuration " + pid + " differs from the deployment's"));
        } catch (DeployException e) {
            found.add(e.reason());
        }
        return found;
    }

    private static List<String> notApplied(Inventory inventory, Content content) {
        return inventory.hosted()
                ? List.of(HOSTED)
                : content.bundles().stream()
                        .filter(inventory::setsAside)
                        .map(bundle -> bundle.label()
                                + " is set aside: the distribution's jar is not the one that it was deployed for")
                        .toList();
    }

    private void requireEngineStays(Change change, String engine) throws DeployException {
        if (change.kind() == Change.Kind.UNINSTALL
                && services.engineBundles.apply(engine).contains(change.name())) {
            throw new DeployException(change.name() + " provides the storage engine " + engine
                    + ", which the member would still use; keep its jar under 'bundles', name another 'engine', or first run"
                    + " 'quoin backend switch ENGINE' on the member");
        }
    }

    /** Returns what the member would do to reach a content, and throws if it is clear that this would fail. The jars must be stored. */
    public List<String> check(Content content) throws DeployException {
        String stuck = bundles.stuck();
        if (!stuck.isEmpty()) {
            throw new DeployException(stuck);
        }
        ManagedBundles managed = services.awaitBundles();
        Inventory inventory = bundles.inventory(managed);
        List<Change> changes = new ChangePlanner(content, store.get().managed()).plan(inventory, bundles);
        List<String> lines = new ArrayList<>();
        configurations.differing(content).forEach(pid -> lines.add("configure " + pid));
        requireEngine(content, inventory, managed.operations());
        Inventory end = inventory;
        for (Change change : changes) {
            requireEngineStays(change, end.engine());
            lines.add(change.describe());
            end = end.after(change);
        }
        configurations.obsolete(content).forEach(pid -> lines.add("remove the configuration " + pid));
        lines.addAll(filterChanges(content, end, managed.operations()));
        lines.addAll(notApplied(inventory, content));
        return lines;
    }

    /** Throws if the content names an engine that the member lacks, and that none of the content's bundles may bring. */
    private void requireEngine(Content content, Inventory inventory, Operations operations) throws DeployException {
        List<String> engines =
                operations.backends().stream().map(InstalledBackend::name).toList();
        if (content.engine().isEmpty() || engines.contains(EngineNames.spelled(content.engine(), engines))) {
            return;
        }
        for (Artifact bundle : inventory.applicable(content)) {
            if (mayBeEngine(bundle)) {
                return;
            }
        }
        throw new DeployException("there is no storage engine " + content.engine() + "; the member has "
                + String.join(", ", engines) + "; choose one of these, or "
                + (inventory.hosted() ? "install the engine in the host" : "list the engine's jar under 'bundles'"));
    }

    /** An engine tells its name only when it runs, so any bundle that can see the engines' interface may be the wanted one. */
    private boolean mayBeEngine(Artifact bundle) throws DeployException {
        if (bundle.name().startsWith("dev.quoin.") && !bundle.name().startsWith("dev.quoin.backend.")) {
            // Quoin's other bundles import that package in order to use an engine.
            return false;
        }
        BundleManifest manifest = bundles.manifest(bundle);
        return manifest.mayImport(InstalledBackend.class.getPackageName()) || manifest.requiresBundles();
    }

    /** Describes how the required filters change, and throws if the bundle of one will not be installed in the end. */
    private List<String> filterChanges(Content content, Inventory end, Operations operations) throws DeployException {
        Set<String> present = end.hosted()
                ? operations.bundles(true).stream().map(BundleState::name).collect(Collectors.toSet())
                : end.bundles().keySet();
        List<String> before = store.get().running().requiredFilters();
        List<String> lines = new ArrayList<>();
        for (String name : content.requiredFilters()) {
            if (!present.contains(name) && !present.contains("dev.quoin." + name)) {
                throw new DeployException("the required filter " + name + " is not among the member's bundles; "
                        + (end.hosted() ? "install it in the host" : "list its jar under 'bundles'")
                        + ", and require it by its Bundle-SymbolicName");
            } else if (!before.contains(name)) {
                lines.add("require the filter " + name);
            }
        }
        before.stream()
                .filter(name -> !content.requiredFilters().contains(name))
                .forEach(name -> lines.add("no longer require the filter " + name));
        return lines;
    }
}
