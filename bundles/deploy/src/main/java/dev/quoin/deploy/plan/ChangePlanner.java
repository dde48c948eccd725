package dev.quoin.deploy.plan;

import dev.quoin.common.datadir.EngineNames;
import dev.quoin.deploy.format.Artifact;
import dev.quoin.deploy.format.Content;
import dev.quoin.deploy.format.DeployException;
import dev.quoin.deploy.plan.Change.Kind;
import dev.quoin.deploy.plan.Inventory.Installed;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Finds the operations that take a member to a target. It looks only at what is installed, so it continues correctly after a crash.
 *
 * @param managed the bundles that deployments have named; those that the target lacks are removed, and all others are left alone
 */
public record ChangePlanner(Content target, Collection<String> managed) {
    /** Tests whether a set of bundles can be wired. */
    public interface Resolver {
        /** Returns why the bundles do not resolve, or nothing if they do. */
        Optional<String> whyUnresolved(Inventory inventory) throws DeployException;
    }

    /** Returns the outstanding changes, without regard to the dependencies between bundles. */
    public List<Change> outstanding(Inventory inventory) {
        List<Change> changes = new ArrayList<>();
        List<Artifact> absent = new ArrayList<>();
        for (Artifact bundle : inventory.applicable(target)) {
            Installed installed = inventory.bundles().get(bundle.name());
            if (installed == null) {
                absent.add(bundle);
            } else if (!installed.sha256().equals(bundle.sha256())) {
                changes.add(
                        bundle.sha256().equals(installed.original())
                                ? Change.of(Kind.REVERT, bundle.name())
                                : new Change(Kind.UPDATE, bundle.name(), List.of(bundle)));
            } else if (!installed.active()) {
                changes.add(Change.of(Kind.START, bundle.name()));
            }
        }
        if (!absent.isEmpty()) {
            changes.add(new Change(Kind.INSTALL, "", absent));
        }
        for (String name : managed) {
            Installed installed = inventory.bundles().get(name);
            if (installed != null
                    && !installed.isOriginal()
                    && !target.bundleNames().contains(name)) {
                changes.add(Change.of(installed.isAdded() ? Kind.UNINSTALL : Kind.REVERT, name));
            }
        }
        if (!target.engine().isEmpty() && !EngineNames.same(target.engine(), inventory.engine())) {
            changes.add(Change.of(Kind.SWITCH, target.engine()));
        }
        changes.sort(Comparator.comparing(Change::kind));
        return changes;
    }

    /** Returns the first change after which all bundles still resolve, or nothing if the member has reached the target. */
    public Optional<Change> next(Inventory inventory, Resolver resolver) throws DeployException {
        return next(outstanding(inventory), inventory, resolver);
    }

    /** Chooses among some of the outstanding changes. */
    public static Optional<Change> next(List<Change> changes, Inventory inventory, Resolver resolver)
            throws DeployException {
        // With one change there is no order to choose, and a start or a switch alters no wiring.
        if (changes.size() <= 1
                || changes.get(0).kind() == Kind.START
                || changes.get(0).kind() == Kind.SWITCH) {
            return changes.stream().findFirst();
        }
        for (Change change : candidates(changes, inventory)) {
            if (resolver.whyUnresolved(inventory.after(change)).isEmpty()) {
                return Optional.of(change);
            }
        }
        throw new DeployException("the bundles cannot be changed one after the other: "
                + resolver.whyUnresolved(inventory.after(changes.get(0))).orElse(""));
    }

    /** Returns all changes in their order, and throws unless the result resolves. */
    public List<Change> plan(Inventory inventory, Resolver resolver) throws DeployException {
        Inventory end = inventory;
        for (Change change : outstanding(inventory)) {
            end = end.after(change);
        }
        Optional<String> problem =
                end.bundles().equals(inventory.bundles()) ? Optional.empty() : resolver.whyUnresolved(end);
        if (problem.isPresent()) {
            throw new DeployException(problem.orElseThrow());
        }
        List<Change> plan = new ArrayList<>();
        Inventory now = inventory;
        for (Optional<Change> next = next(now, resolver); next.isPresent(); next = next(now, resolver)) {
            plan.add(next.orElseThrow());
            now = now.after(next.orElseThrow());
        }
        return plan;
    }

    /**
     * Adds the alternatives to the preferred changes: installing a bundle by itself, and uninstalling one in order to install its
     * new version later. The latter is the only way when a library and its importer each need the other's new version.
     */
    private static List<Change> candidates(List<Change> changes, Inventory inventory) {
        List<Change> candidates = new ArrayList<>(changes);
        candidates.removeIf(change -> change.kind() == Kind.SWITCH || change.kind() == Kind.START);
        for (Change change : changes) {
            if (change.kind() == Kind.INSTALL && change.jars().size() > 1) {
                change.jars().forEach(jar -> candidates.add(new Change(Kind.INSTALL, "", List.of(jar))));
            } else if (change.kind() == Kind.UPDATE && inventory.isAdded(change.name())) {
                candidates.add(Change.of(Kind.UNINSTALL, change.name()));
            }
        }
        return candidates;
    }
}
