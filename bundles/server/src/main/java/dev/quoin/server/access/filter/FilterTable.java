package dev.quoin.server.access.filter;

import dev.quoin.api.filter.RequestFilter;
import dev.quoin.api.metrics.Meters;
import dev.quoin.api.server.FilterState;
import dev.quoin.api.server.FilterState.Condition;
import dev.quoin.server.access.filter.PluginBundles.Status;
import dev.quoin.server.concurrent.MemberExecutors;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The filters that requests must pass: those that are registered, expected or required. Any thread.
 *
 * <p>Requests wait for a filter from the moment its bundle is installed until it is uninstalled: while the bundle is updated, is
 * stopped or does not resolve, and while its component waits for a configuration or a service, or has failed.
 *
 * <p>A running bundle may turn its own filter off. Requests pass at once if the filter is idle or the bundle unregisters it, and
 * after one second if its component is disabled.
 *
 * <p>Requests always wait for a filter that {@code --required-filters} names. The flag also covers what the member
 * cannot see: a bundle that is not installed, and a running bundle that has yet to register a filter that is no
 * component. Until such a filter has run once, all v3 requests wait.
 *
 * <p>A filter for which requests wait has the state {@code missing} if it is required, or if no update by {@code quoin}
 * is in progress.
 */
final class FilterTable extends PluginTracker<FilterRunner> {
    private static final Logger LOG = LoggerFactory.getLogger(FilterTable.class);

    /**
     * @param runner null while the filter is absent
     * @param changing whether a deployment is changing it, so that only samples go on
     */
    record Link(PluginId id, Selection selection, @Nullable FilterRunner runner, boolean changing) {}

    private final MemberExecutors executors;
    private final Meters meters;
    private volatile List<Link> links = List.of();
    private volatile String gateReason = "";

    // Guarded by this.
    private final Map<PluginId, FilterCounts> counts = new HashMap<>();
    /** The filters that a deployment is changing, as they were before. Their successors may select fewer requests by mistake. */
    private final Set<Link> predecessors = new LinkedHashSet<>();

    private List<String> required = List.of();
    private DeploymentDemands deployment = DeploymentDemands.UNKNOWN;

    FilterTable(MemberExecutors executors, PluginBundles bundles, Meters meters) {
        super("quoin-absent-filters", executors, bundles);
        this.executors = executors;
        this.meters = meters;
    }

    /** In the order of their ranking, without the idle ones. Every change gives a new list. */
    List<Link> links() {
        return links;
    }

    synchronized void require(List<String> bundleNames) {
        required = List.copyOf(bundleNames);
        publish();
    }

    synchronized void changeDeployment(UnaryOperator<DeploymentDemands> change) {
        deployment = change.apply(deployment);
        predecessors.removeIf(link -> !isChanging(link.id));
        registered.values().stream()
                .filter(one -> isChanging(one.id()) && !one.selection().idle())
                .forEach(one -> predecessors.add(new Link(one.id(), one.selection(), null, true)));
        publish();
    }

    /** Returns why requests wait for the deployment, or the empty string. Read it before {@link #links}. */
    String gateReason() {
        return gateReason;
    }

    void put(RequestFilter filter, Map<String, ?> properties) {
        register(filter, properties, id -> {
                    FilterCounts counted = counts.computeIfAbsent(id, key -> new FilterCounts(key, meters));
                    return new FilterRunner(filter, id.bundle(), counted, executors);
                })
                .ifPresent(FilterRunner::close);
    }

    void remove(Map<String, ?> properties) {
        unregister(properties).ifPresent(FilterRunner::close);
    }

    @Override
    protected void removed(PluginId id) {
        LOG.atInfo()
                .addKeyValue("bundle", id.bundle())
                .addKeyValue("filter", id.name())
                .log("a request filter was removed; requests pass without it");
    }

    @Override
    protected void stuck(PluginId id, Status status) {
        LOG.warn(FilterProblems.missing(id, isRequired(id), status));
    }

    private boolean isChanging(PluginId id) {
        return deployment.changing().contains(id.bundle());
    }

    @Override
    protected boolean isRequired(PluginId id) {
        return deployment.addTo(required).stream().anyMatch(id::isOf);
    }

    /** The required bundles of which no filter is known. */
    private List<PluginId> unseen() {
        return deployment.addTo(required).stream()
                .filter(name -> !isKnown(id -> id.isOf(name)))
                .map(name -> new PluginId(name, ""))
                .toList();
    }

    @Override
    protected void publish() {
        List<Link> all = new ArrayList<>();
        registered.values().stream()
                .filter(one -> !one.selection().idle() || isChanging(one.id()))
                .forEach(one -> all.add(new Link(one.id(), one.selection(), one.runner(), isChanging(one.id()))));
        all.addAll(predecessors);
        absent.forEach(one -> all.add(new Link(one.plugin.id(), one.plugin.selection(), null, false)));
        unseen().forEach(id -> all.add(new Link(id, Selection.ALL, null, false)));

        all.sort(
                Comparator.comparingInt((Link link) -> link.selection.ranking()).reversed());
        // In this order, the gate opens only once the required filters are in place.
        links = List.copyOf(all);
        gateReason = deployment.gateReason();
    }

    /** One for each filter, by bundle and name. Of several registrations of one filter, the worst is shown. */
    synchronized List<FilterState> states() {
        Map<PluginId, FilterState> states = new HashMap<>();
        for (Plugin<FilterRunner> one : registered.values()) {
            FilterRunner runner = one.runner();
            Condition condition = runner == null ? Condition.IDLE : runner.condition();
            boolean hangs = condition == Condition.DEGRADED || condition == Condition.HUNG;
            add(states, one.id(), condition, hangs ? FilterProblems.hangs(one.id(), condition) : "");
        }
        for (Absent<FilterRunner> one : absent) {
            PluginId id = one.plugin.id();
            boolean needed = isRequired(id);
            if (one.updating && !needed) {
                add(states, id, Condition.UPDATING, FilterProblems.updating(id));
            } else {
                add(states, id, Condition.MISSING, FilterProblems.missing(id, needed, one.status));
            }
        }
        unseen().forEach(id -> add(states, id, Condition.MISSING, FilterProblems.missing(id, true, Status.REMOVED)));

        return states.values().stream()
                .sorted(Comparator.comparing(FilterState::bundle).thenComparing(FilterState::name))
                .toList();
    }

    private void add(Map<PluginId, FilterState> states, PluginId id, Condition condition, String problem) {
        FilterCounts counted = Objects.requireNonNullElseGet(counts.get(id), () -> new FilterCounts(id, Meters.NONE));
        states.merge(
                id,
                counted.state(isRequired(id), condition, problem),
                (first, second) -> first.failsReadiness() || problem.isEmpty() ? first : second);
    }
}
