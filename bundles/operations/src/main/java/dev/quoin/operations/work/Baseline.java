package dev.quoin.operations.work;

import dev.quoin.operations.bundles.InstalledBundles;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;

/**
 * The state before an update, to which {@link UpdateCheck} compares the state after it. Components are named by
 * {@code ComponentState.key()}.
 *
 * @param changed ids of the running bundles that get new content
 * @param restarted ids of those, and of the bundles that are refreshed with them
 * @param working the components that worked, each with the interfaces that it declares
 * @param broken the components that had failed
 * @param awaited the interfaces that some component waited for
 * @param offered the interfaces of all registered services, and {@code ports-open} if the ports were open
 * @param member the state that the member must reach afterwards
 * @param deployed see {@link OperationPolicy#deployed}
 * @param removal whether the change removes the bundle, and does not add or replace it
 */
record Baseline(
        Set<Long> changed,
        Set<Long> restarted,
        Map<String, List<String>> working,
        Set<String> broken,
        Set<String> awaited,
        Set<String> offered,
        Readiness.Goal member,
        boolean deployed,
        boolean removal) {

    /**
     * Returns the baseline of a change that takes something back. It demands only that Quoin's other bundles work as before: what
     * these bundles had added, and the plugins that used it, may go.
     */
    Baseline ofQuoinWithout(List<Bundle> bundles, BundleContext context) {
        Map<String, List<String>> kept = new TreeMap<>(working);
        kept.keySet().removeIf(key -> {
            Bundle owner = context.getBundle(Long.parseLong(key.substring(0, key.indexOf('/'))));
            return owner == null || bundles.contains(owner) || !InstalledBundles.isOurs(owner);
        });
        return new Baseline(changed, restarted, kept, broken, awaited, offered, member, deployed, removal);
    }

    Baseline forRemoval(boolean removes) {
        return new Baseline(changed, restarted, working, broken, awaited, offered, member, deployed, removes);
    }

    /** Returns the words with which a message refers to the changed bundle. */
    String withOrWithoutIt() {
        return removal ? "without it" : "with it";
    }

    /** In JDK types only: the launcher keeps it while this bundle is refreshed, and hands it to the next revision. */
    Map<String, Object> toMap() {
        return Map.of(
                "changed",
                changed,
                "restarted",
                restarted,
                "working",
                working,
                "broken",
                broken,
                "awaited",
                awaited,
                "offered",
                offered,
                "member",
                member.name(),
                "deployed",
                deployed);
    }

    /** Reads the result of {@link #toMap}. The launcher only ever replaces a bundle. */
    static Baseline of(Map<String, Object> map) {
        return new Baseline(
                value(map, "changed"),
                value(map, "restarted"),
                value(map, "working"),
                value(map, "broken"),
                value(map, "awaited"),
                value(map, "offered"),
                Readiness.Goal.valueOf(value(map, "member")),
                value(map, "deployed"),
                false);
    }

    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // toMap wrote it
    private static <T> T value(Map<String, Object> map, String key) {
        return (T) Objects.requireNonNull(map.get(key), key);
    }
}
