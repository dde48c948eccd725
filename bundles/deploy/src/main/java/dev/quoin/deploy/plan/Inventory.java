package dev.quoin.deploy.plan;

import dev.quoin.deploy.format.Artifact;
import dev.quoin.deploy.format.Content;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The bundles and the engine that a member runs.
 *
 * @param hosted whether a host such as Karaf manages the bundles, in which case none is listed
 * @param engine the active storage engine, or the empty string while no store is open
 */
public record Inventory(boolean hosted, Map<String, Installed> bundles, String engine) {
    /**
     * One installed bundle.
     *
     * @param original the hash of the distribution's jar, or the empty string if the bundle was added
     */
    public record Installed(String sha256, String original, boolean active) {
        public boolean isAdded() {
            return original.isEmpty();
        }

        public boolean isOriginal() {
            return sha256.equals(original);
        }
    }

    /** Returns whether a bundle was deployed for another distribution than this member's, and is therefore not used. */
    public boolean setsAside(Artifact bundle) {
        Installed installed = bundles.get(bundle.name());
        return installed == null
                ? !bundle.replaces().isEmpty()
                : !installed.isAdded() && !bundle.replaces().contains(installed.original());
    }

    /** Returns the bundles of a deployment that this member is to run. */
    public List<Artifact> applicable(Content content) {
        return content.bundles().stream()
                .filter(bundle -> !hosted && !setsAside(bundle))
                .toList();
    }

    public boolean isAdded(String name) {
        Installed installed = bundles.get(name);
        return installed != null && installed.isAdded();
    }

    public boolean isActive(String name) {
        Installed installed = bundles.get(name);
        return installed != null && installed.active();
    }

    /** Returns the inventory that a successful change leaves. */
    public Inventory after(Change change) {
        Map<String, Installed> next = new TreeMap<>(bundles);
        String name = change.name();
        switch (change.kind()) {
            case INSTALL -> change.jars().forEach(jar -> next.put(jar.name(), new Installed(jar.sha256(), "", true)));
            case UPDATE ->
                next.computeIfPresent(
                        name, (key, old) -> new Installed(change.jars().get(0).sha256(), old.original(), old.active()));
            case REVERT ->
                next.computeIfPresent(name, (key, old) -> new Installed(old.original(), old.original(), old.active()));
            case START, STOP ->
                next.computeIfPresent(
                        name,
                        (key, old) -> new Installed(old.sha256(), old.original(), change.kind() == Change.Kind.START));
            case UNINSTALL -> next.remove(name);
            case SWITCH -> {}
        }
        return new Inventory(hosted, next, change.kind() == Change.Kind.SWITCH ? name : engine);
    }
}
