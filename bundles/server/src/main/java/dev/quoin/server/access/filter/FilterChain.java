package dev.quoin.server.access.filter;

import com.google.protobuf.Message;
import dev.quoin.api.deploy.DeploymentGate;
import dev.quoin.api.filter.RequestFilter;
import dev.quoin.api.metrics.Meters;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.FilterState;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Reply;
import dev.quoin.api.trial.CallCounter;
import dev.quoin.common.errors.SafeCaller;
import dev.quoin.server.access.filter.FilterTable.Link;
import dev.quoin.server.concurrent.MemberExecutors;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes each request through the filters in the order of their ranking, and holds it at one that is absent or defers it. It
 * outlasts restarts of the member. Any thread.
 */
public final class FilterChain implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FilterChain.class);

    /** A deferred request pauses for a quarter of the time that it has waited, up to this. */
    private static final long PAUSE_MILLIS_MAX = 500;

    private final FilterTable table;
    private final HeldRequests held;
    private final ExemptKeys exemptKeys = new ExemptKeys();
    private volatile boolean deploymentActive;
    private volatile Runnable stopFollowing = () -> {};

    /** For a member outside a framework. */
    public FilterChain(MemberExecutors executors) {
        this(executors, new PluginBundles.None(), Meters.NONE);
    }

    FilterChain(MemberExecutors executors, PluginBundles bundles, Meters meters) {
        this.table = new FilterTable(executors, bundles, meters);
        this.held = new HeldRequests(executors);
        meters.gauge(
                "quoin_filter_held_requests",
                "The number of requests that wait for an absent filter, or that a filter has deferred.",
                held::count);
        meters.gauge(
                "quoin_deployment_active",
                "1 while the member runs bundles, configurations or required filters of a deployment.",
                () -> deploymentActive ? 1 : 0);
        meters.gauge(
                "quoin_filter_failing",
                "The number of request filters that have failed or timed out on a request in the last five minutes.",
                () -> counters().stream()
                        .filter(calls -> !calls.problem().isEmpty())
                        .count());
        meters.gauge(
                "quoin_filter_problems",
                "The number of request filters that are missing or have calls that do not return, plus 1 without the deployment.",
                () -> table.states().stream()
                                .filter(state ->
                                        state.failsReadiness() || state.condition() == FilterState.Condition.DEGRADED)
                                .count()
                        + (gateReason().isEmpty() ? 0 : 1));
    }

    /** For a member in a framework. */
    public static FilterChain inFramework(FrameworkBundles bundles, MemberExecutors executors, Meters meters) {
        FilterChain chain = new FilterChain(executors, bundles, meters);
        chain.stopFollowing = bundles.followArrivals(bundle -> chain.table.expectDeclared(bundle::equals));
        return chain;
    }

    /** Adds a filter with the properties of its service, or takes the changed properties of a known one. */
    public void put(RequestFilter filter, Map<String, ?> properties) {
        table.put(filter, properties);
    }

    /** Its running calls get a bounded time to finish. Other requests wait if it is expected back, and else pass on. */
    public void remove(Map<String, ?> properties) {
        table.remove(properties);
    }

    /** Sets the bundles without whose filters requests wait, whatever the reason. */
    public void require(List<String> bundles) {
        table.require(bundles);
    }

    /** Sets whether requests wait until the member has the cluster's deployment. */
    public void enforceDeployment(boolean enforced) {
        table.changeDeployment(demands -> demands.enforcing(enforced));
    }

    /** Takes the properties of the service {@code DeploymentGate}. */
    public void putDeploymentGate(Map<String, ?> properties) {
        deploymentActive = properties.get(DeploymentGate.ACTIVE) instanceof Boolean active && active;
        table.changeDeployment(demands -> demands.with(properties));
    }

    /** Returns why requests wait for the deployment, or the empty string. */
    public String gateReason() {
        return table.gateReason();
    }

    /** Makes requests wait for the filters that have not started yet. To be called before the member serves; may block. */
    public void expectDeclared() {
        table.expectDeclared();
    }

    public ExemptKeys exemptKeys() {
        return exemptKeys;
    }

    public List<FilterState> states() {
        return table.states();
    }

    /** Whether every request passes at once. */
    public boolean isEmpty() {
        return gateReason().isEmpty() && table.links().isEmpty();
    }

    /** Runs {@code serve} if no filter refuses the request, and fails the reply otherwise. Does not block. */
    public void check(ClientRequest request, Reply<?> reply, Runnable serve) {
        proceed(new Passage(this, request, reply, serve));
    }

    /** Implements {@code FilterSamples.check}. */
    public CompletableFuture<Optional<String>> checkSample(String method, Message request, String user) {
        boolean root = user.isEmpty() || user.equals("root");
        return exemptKeys.cover(request, root)
                ? CompletableFuture.completedFuture(Optional.empty())
                : new SampleReply(this, new ClientRequest(method, request, user, root, 0)).send();
    }

    /** Returns the counters of the filters that are registered and not idle. */
    public List<CallCounter> counters() {
        return table.links().stream()
                .flatMap(link -> Stream.ofNullable(link.runner()))
                .map(runner -> runner.calls)
                .toList();
    }

    @SuppressWarnings("ReferenceEquality") // the table makes a new list for each change
    void proceed(Passage passage) {
        if (!passage.sample && !gateReason().isEmpty()) {
            held.hold(passage, "the deployment", () -> gateReason().isEmpty());
            return;
        }
        List<Link> links = table.links();
        for (Link link : links) {
            FilterRunner runner = link.runner();
            if (passage.passed.contains(runner) || !link.selection().includes(passage.request)) {
                continue;
            }
            if (passage.sample && link.changing() && runner == null) {
                // This is an idle filter, or an earlier version of a filter.
                continue;
            }
            if (runner == null || (link.changing() && !passage.sample)) {
                held.hold(passage, "request filter " + link.id().bundle(), () -> table.links() != links);
            } else {
                runner.submit(passage);
            }
            return;
        }
        // This may be a filter's thread, where the API bundle that made the call cannot catch the exception.
        SafeCaller.run(passage.serve::run, e -> {
            LOG.atError()
                    .addKeyValue("method", passage.request.method())
                    .setCause(e)
                    .log("failed to serve a request");
            passage.reply.failed(
                    new MemberException(EtcdError.Code.INTERNAL, "etcdserver: request failed; see the member's log"));
        });
    }

    void defer(Passage passage, String filter) {
        long due = passage.heldMillis + Math.min(passage.heldMillis / 4, PAUSE_MILLIS_MAX);
        held.hold(passage, "request filter " + filter, () -> passage.heldMillis > due);
    }

    /** Fails the requests that are held, and those that would be. */
    @Override
    public void close() {
        stopFollowing.run();
        table.close();
        held.close();
    }
}
