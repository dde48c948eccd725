package dev.quoin.server.access.filter;

import dev.quoin.api.filter.RequestFilter;
import dev.quoin.api.metrics.Meters;
import dev.quoin.api.server.FilterState;
import dev.quoin.api.server.FilterState.Condition;
import dev.quoin.server.access.filter.FilterBundles.Status;
import dev.quoin.server.concurrent.MemberExecutors;
import dev.quoin.server.concurrent.Repeater;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The filters that requests must pass: those that are registered, and those that are absent and expected. A filter becomes absent in
 * the same step in which it is unregistered, so no request slips through; {@link #review} decides later whether it is gone for good.
 * Any thread. The framework is never called under this object's lock.
 */
final class FilterTable implements AutoCloseable {
    static final long REVIEW_MILLIS = 50;

    /** One second. It bridges the moments in which a container's restart of a bundle cannot be told from a stop. */
    static final int GRACE_REVIEWS = 20;

    private static final Logger LOG = LoggerFactory.getLogger(FilterTable.class);
    private static final String COMPONENT_ID = "component.id";
    private static final long NO_COMPONENT = -1;

    /**
     * @param runner null while the filter is absent
     * @param changing whether a deployment is changing it, so that only samples go on
     */
    record Link(FilterId id, Selection selection, @Nullable FilterRunner runner, boolean changing) {}

    /** @param runner null while the filter is idle, so that it has no threads */
    private record Registered(
            FilterId id,
            Selection selection,
            long component,
            @Nullable FilterRunner runner) {}

    private static final class Absent {
        final FilterId id;
        final Selection selection;

        /** Then a bundle that stays stopped is the result of a failed update, and not of a decision. */
        final boolean lostInUpdate;

        boolean updating;
        Status status = Status.CHANGING;
        int reviewsUnexpected;

        Absent(FilterId id, Selection selection, boolean lostInUpdate) {
            this.id = id;
            this.selection = selection;
            this.lostInUpdate = lostInUpdate;
            this.updating = lostInUpdate;
        }
    }

    private final MemberExecutors executors;
    private final FilterBundles bundles;
    private final Meters meters;
    private final Repeater reviews;
    private volatile List<Link> links = List.of();
    private volatile boolean closed;

    // Guarded by this.
    private final Map<Long, Registered> registered = new LinkedHashMap<>();
    private final List<Absent> absent = new ArrayList<>();
    private final Map<FilterId, FilterCounts> counts = new HashMap<>();
    /** The filters that a deployment is changing, as they were before. Their successors may select fewer requests by mistake. */
    private final Set<Link> predecessors = new LinkedHashSet<>();

    private List<String> required = List.of();
    private DeploymentDemands deployment = DeploymentDemands.UNKNOWN;

    FilterTable(MemberExecutors executors, FilterBundles bundles, Meters meters) {
        this.executors = executors;
        this.bundles = bundles;
        this.meters = meters;
        this.reviews = new Repeater(executors, "quoin-absent-filters", REVIEW_MILLIS, this::review);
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
                .filter(one -> isChanging(one.id) && !one.selection.idle())
                .forEach(one -> predecessors.add(new Link(one.id, one.selection, null, true)));
        publish();
    }

    synchronized boolean waitsForDeployment() {
        return deployment.holdsRequests();
    }

    void put(RequestFilter filter, Map<String, ?> properties) {
        FilterId id = new FilterId(
                bundles.name(number(properties, "service.bundleid")),
                // A lambda's class has another suffix in each revision of its bundle.
                properties.get("component.name") instanceof String component
                        ? component
                        : filter.getClass().getName().replaceFirst("\\$\\$Lambda.*", ""));
        long component = properties.get(COMPONENT_ID) instanceof Long number ? number : NO_COMPONENT;
        long service = number(properties, "service.id");
        Selection selection = Selection.of(properties);
        FilterRunner before;
        synchronized (this) {
            Registered known = registered.get(service);
            if (known == null) {
                absent.stream().filter(one -> one.id.equals(id)).findFirst().ifPresent(absent::remove);
            }
            before = known == null ? null : known.runner;
            FilterRunner runner = selection.idle() ? null : before;
            if (runner == null && !selection.idle()) {
                FilterCounts counted = counts.computeIfAbsent(id, key -> new FilterCounts(key, meters));
                runner = new FilterRunner(filter, id.bundle(), counted, executors);
            }
            registered.put(service, new Registered(id, selection, component, runner));
            publish();
        }
        if (before != null && selection.idle()) {
            before.close();
        }
    }

    void remove(Map<String, ?> properties) {
        long service = number(properties, "service.id");
        Registered gone;
        synchronized (this) {
            gone = registered.get(service);
        }
        if (gone == null) {
            return;
        }
        boolean updating = closed || bundles.updating();
        // An active bundle that unregisters a filter by its own code has turned it off.
        boolean expected = updating || gone.component != NO_COMPONENT || !bundles.isActive(gone.id.bundle());
        synchronized (this) {
            registered.remove(service);
            boolean replaced = gone.component == NO_COMPONENT && isRegistered(gone.id);
            if (isMissed(gone.id) || (expected && !replaced && !gone.selection.idle())) {
                absent.add(new Absent(gone.id, gone.selection, updating));
            }
            publish();
        }
        if (gone.runner != null) {
            gone.runner.close();
        }
    }

    /** Adds the filters that bundles declare and have not registered yet. May block. */
    void expectDeclared() {
        Map<FilterId, Selection> declared = bundles.declared(boundComponents());
        synchronized (this) {
            declared.forEach((id, selection) -> {
                if (!selection.idle() && !isRegistered(id) && absent.stream().noneMatch(one -> one.id.equals(id))) {
                    absent.add(new Absent(id, selection, false));
                }
            });
            publish();
        }
    }

    /** Forgets the absent filters that are not coming back. Returns whether any are left. */
    private boolean review() {
        List<Absent> reviewed;
        synchronized (this) {
            reviewed = List.copyOf(absent);
        }
        for (Absent one : reviewed) {
            // In this order: an update that ends in between must not make a stopped bundle look final.
            boolean updating = bundles.updating();
            review(one, updating, bundles.status(one.id.bundle(), boundComponents()));
        }
        return !reviewed.isEmpty();
    }

    private synchronized void review(Absent one, boolean updating, Status status) {
        one.updating = updating;
        one.status = status;
        boolean expected =
                switch (status) {
                    case REMOVED -> false;
                    case STOPPED -> updating || one.lostInUpdate;
                    case CHANGING, WAITING -> true;
                    case RUNNING -> updating;
                };
        one.reviewsUnexpected = expected ? 0 : Math.min(one.reviewsUnexpected + 1, GRACE_REVIEWS);
        boolean started = status == Status.RUNNING && one.id.name().isEmpty() && hasRegistered(one.id.bundle());
        boolean over = started || status == Status.REMOVED || one.reviewsUnexpected == GRACE_REVIEWS;
        if (over && !isMissed(one.id) && absent.remove(one)) {
            if (!started) {
                LOG.atInfo()
                        .addKeyValue("bundle", one.id.bundle())
                        .addKeyValue("filter", one.id.name())
                        .log("a request filter was removed; requests pass without it");
            }
            publish();
        }
    }

    private synchronized Set<Long> boundComponents() {
        return registered.values().stream().map(Registered::component).collect(Collectors.toSet());
    }

    private boolean isRegistered(FilterId id) {
        return registered.values().stream().anyMatch(one -> one.id.equals(id));
    }

    private boolean hasRegistered(String bundle) {
        return registered.values().stream().anyMatch(one -> one.id.bundle().equals(bundle));
    }

    private boolean isChanging(FilterId id) {
        return deployment.changing().contains(id.bundle());
    }

    private boolean isRequired(FilterId id) {
        return deployment.addTo(required).stream().anyMatch(id::isOf);
    }

    /** Whether the filter's bundle is required, and has no filter registered. */
    private boolean isMissed(FilterId id) {
        return isRequired(id) && !hasRegistered(id.bundle());
    }

    /** The required bundles of which no filter is known. */
    private List<FilterId> unseen() {
        return deployment.addTo(required).stream()
                .filter(name -> registered.values().stream().noneMatch(one -> one.id.isOf(name)))
                .filter(name -> absent.stream().noneMatch(one -> one.id.isOf(name)))
                .map(name -> new FilterId(name, ""))
                .toList();
    }

    private void publish() {
        List<Link> all = new ArrayList<>();
        registered.entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .map(Map.Entry::getValue)
                .filter(one -> !one.selection.idle() || isChanging(one.id))
                .forEach(one -> all.add(new Link(one.id, one.selection, one.runner, isChanging(one.id))));
        all.addAll(predecessors);
        absent.forEach(one -> all.add(new Link(one.id, one.selection, null, false)));
        unseen().forEach(id -> all.add(new Link(id, Selection.ALL, null, false)));
        if (deployment.holdsRequests()) {
            all.add(new Link(DeploymentDemands.GATE, Selection.ALL, null, true));
        }
        all.sort(
                Comparator.comparingInt((Link link) -> link.selection.ranking()).reversed());
        links = List.copyOf(all);
        if (!absent.isEmpty()) {
            reviews.wake();
        }
    }

    /** One for each filter, by bundle and name. Of several registrations of one filter, the worst is shown. */
    synchronized List<FilterState> states() {
        Map<FilterId, FilterState> states = new HashMap<>();
        for (Registered one : registered.values()) {
            Condition condition = one.runner == null ? Condition.IDLE : one.runner.condition();
            boolean hangs = condition == Condition.DEGRADED || condition == Condition.HUNG;
            add(states, one.id, condition, hangs ? FilterProblems.hangs(one.id, condition) : "");
        }
        for (Absent one : absent) {
            boolean needed = isRequired(one.id);
            if (one.updating && !needed) {
                add(states, one.id, Condition.UPDATING, FilterProblems.updating(one.id));
            } else {
                add(states, one.id, Condition.MISSING, FilterProblems.missing(one.id, needed, one.status));
            }
        }
        unseen().forEach(id -> add(states, id, Condition.MISSING, FilterProblems.missing(id, true, Status.REMOVED)));
        if (deployment.holdsRequests()) {
            add(states, DeploymentDemands.GATE, Condition.MISSING, deployment.problem());
        }
        return states.values().stream()
                .sorted(Comparator.comparing(FilterState::bundle).thenComparing(FilterState::name))
                .toList();
    }

    private void add(Map<FilterId, FilterState> states, FilterId id, Condition condition, String problem) {
        FilterCounts counted = Objects.requireNonNullElseGet(counts.get(id), () -> new FilterCounts(id, Meters.NONE));
        states.merge(
                id,
                counted.state(isRequired(id), condition, problem),
                (first, second) -> first.failsReadiness() || problem.isEmpty() ? first : second);
    }

    private static long number(Map<String, ?> properties, String name) {
        return (Long) Objects.requireNonNull(properties.get(name));
    }

    /** Filters that are unregistered from now on stay absent. */
    @Override
    public void close() {
        closed = true;
        reviews.close();
    }
}
