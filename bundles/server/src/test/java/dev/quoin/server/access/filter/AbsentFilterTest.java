package dev.quoin.server.access.filter;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.deploy.DeploymentGate;
import dev.quoin.api.filter.FilteredRequest;
import dev.quoin.api.filter.RequestFilter;
import dev.quoin.api.metrics.Meters;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.FilterState;
import dev.quoin.api.server.FilterState.Condition;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Reply;
import dev.quoin.env.fixture.ManualClock;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.server.access.filter.PluginBundles.Status;
import dev.quoin.server.concurrent.MemberExecutors;
import dev.quoin.server.concurrent.MemberExecutors.Timer;
import dev.quoin.server.concurrent.SerialExecutor;
import dev.quoin.server.fixture.ManualExecutors;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Requests while a filter is not registered, in virtual time. */
class AbsentFilterTest {
    private static final String BUNDLE = "dev.quoin.guard";
    private static final String WAITS = "waits";
    private static final String SERVED = "served";
    private static final String REFUSED = "INVALID_ARGUMENT no";
    private static final RequestFilter REFUSING = request -> {
        throw new MemberException(EtcdError.Code.INVALID_ARGUMENT, "no");
    };

    private final ManualExecutors time = new ManualExecutors(new ManualClock());
    private final FakeBundles bundles = new FakeBundles();
    private final FilterChain chain = new FilterChain(new SeparateTimers(), bundles, Meters.NONE);
    private long services;

    @Test
    void requestsWaitThroughAnUpdateAndMeetTheNewVersion() {
        Map<String, Object> first = addComponent(REFUSING);
        assertThat(put().outcome).isEqualTo(REFUSED);
        time.busyPools();
        Outcome queued = put();
        bundles.updating = true;
        bundles.status = Status.INACTIVE;

        chain.remove(first);
        time.freePools();
        Outcome later = put();
        pass(30);
        assertThat(List.of(queued.outcome, later.outcome)).containsOnly(WAITS);
        assertThat(send("Range", "").outcome).isEqualTo(SERVED);
        assertThat(state().condition()).isEqualTo(Condition.UPDATING);

        addComponent(REFUSING);
        pass(1);
        assertThat(List.of(queued.outcome, later.outcome)).containsOnly(REFUSED);
        assertThat(state())
                .extracting(FilterState::condition, FilterState::calls, FilterState::refusals)
                .containsExactly(Condition.ACTIVE, 3L, 3L);
    }

    @ParameterizedTest
    @EnumSource(names = {"WAITING", "CHANGING", "INACTIVE", "UNCONFIGURED"})
    void theyWaitWithoutAnUpdateUntilTheBundleIsUninstalled(Status status) {
        bundles.status = status;
        chain.remove(addComponent(REFUSING));
        Outcome put = put();

        pass(30);
        assertThat(put.outcome).isEqualTo(WAITS);
        assertThat(state().failsReadiness()).isTrue();
        assertThat(state().problem()).contains("quoin bundle uninstall guard");

        bundles.status = Status.REMOVED;
        time.pass(Duration.ofMillis(PluginTracker.REVIEW_MILLIS + HeldRequests.TICK_MILLIS));
        assertThat(put.outcome).isEqualTo(SERVED);
        assertThat(chain.isEmpty()).isTrue();
    }

    @Test
    void aFailedUpdateThatLeavesTheBundleStoppedOpensNothing() {
        bundles.updating = true;
        bundles.status = Status.INACTIVE;
        chain.remove(addComponent(REFUSING));
        bundles.updating = false;
        Outcome put = put();

        pass(30);

        assertThat(put.outcome).isEqualTo(WAITS);
        assertThat(state().condition()).isEqualTo(Condition.MISSING);
    }

    @Test
    void aDisabledComponentHoldsOnlyForTheGracePeriod() {
        chain.remove(addComponent(REFUSING));
        Outcome put = put();

        time.pass(Duration.ofMillis((PluginTracker.GRACE_REVIEWS - 1) * PluginTracker.REVIEW_MILLIS));
        assertThat(put.outcome).isEqualTo(WAITS);
        pass(1);
        assertThat(put.outcome).isEqualTo(SERVED);
    }

    @Test
    void aFilterThatItsActiveBundleUnregistersOrThatWasIdleHoldsNothing() {
        chain.remove(add(REFUSING, Map.of()));
        assertThat(chain.isEmpty()).isTrue();

        bundles.updating = true;
        Map<String, Object> idle = add(REFUSING, Map.of(RequestFilter.IDLE, true));
        assertThat(chain.isEmpty()).isTrue();
        chain.remove(idle);
        assertThat(chain.isEmpty()).isTrue();
    }

    @Test
    void requestsWaitForTheDeploymentAndThenForItsRequiredFilter() {
        assertThat(put().outcome).isEqualTo(SERVED);
        chain.enforceDeployment(true);
        Outcome early = put();
        assertThat(chain.gateReason()).contains("the bundle deploy is not running");
        assertThat(chain.states()).isEmpty();

        chain.putDeploymentGate(
                Map.of(DeploymentGate.WAITING_FOR, "", DeploymentGate.REQUIRED_FILTERS, new String[] {"guard"}));
        pass(1);
        assertThat(chain.gateReason()).isEmpty();
        assertThat(early.outcome).isEqualTo(WAITS);

        addComponent(REFUSING);
        pass(1);
        assertThat(early.outcome).isEqualTo(REFUSED);
    }

    @Test
    void aRequiredFilterIsAwaitedBeforeItsFirstStartAndAfterItsRemoval() {
        chain.require(List.of("guard"));
        Outcome early = put();
        assertThat(state().problem()).contains("--required-filters");

        Map<String, Object> idle = add(REFUSING, Map.of(RequestFilter.IDLE, true));
        pass(1);
        assertThat(early.outcome).isEqualTo(SERVED);
        assertThat(state().condition()).isEqualTo(Condition.IDLE);

        bundles.status = Status.REMOVED;
        chain.remove(idle);
        Outcome late = put();
        pass(30);
        assertThat(late.outcome).isEqualTo(WAITS);
        assertThat(state().failsReadiness()).isTrue();

        chain.require(List.of());
        pass(1);
        assertThat(late.outcome).isEqualTo(SERVED);
    }

    @Test
    void aStartingMemberWaitsForDeclaredComponentsAndForBundlesThatAreStillToStart() {
        bundles.status = Status.CHANGING;
        bundles.declared =
                Map.of(new PluginId(BUNDLE, "rules"), Selection.ALL, new PluginId(BUNDLE, ""), Selection.ALL);
        chain.expectDeclared();
        Outcome put = put();
        pass(5);
        assertThat(put.outcome).isEqualTo(WAITS);

        addComponent(request -> {});
        bundles.status = Status.RUNNING;
        time.pass(Duration.ofMillis(PluginTracker.REVIEW_MILLIS + HeldRequests.TICK_MILLIS));

        assertThat(put.outcome).isEqualTo(SERVED);
    }

    @Test
    void anotherFilterDoesNotStandInForOneThatIsDeclared() {
        add(request -> {}, Map.of("component.name", "earlier"));
        bundles.status = Status.CHANGING;
        bundles.declared = Map.of(new PluginId(BUNDLE, "rules"), Selection.ALL);
        chain.expectDeclared();
        add(request -> {}, Map.of("component.name", "later"));
        Outcome put = put();
        assertThat(put.outcome).isEqualTo(WAITS);

        addComponent(REFUSING);
        pass(1);
        assertThat(put.outcome).isEqualTo(REFUSED);
    }

    @Test
    void anotherBundlesFilterDoesNotStandInForOneThatIsRequired() {
        addComponent(request -> {});
        assertThat(put().outcome).isEqualTo(SERVED);
        chain.require(List.of("other"));
        assertThat(put().outcome).isEqualTo(WAITS);
    }

    @Test
    void theMemberWaitsForAnEnforcedDeployment() {
        chain.enforceDeployment(true);
        assertThat(chain.isEmpty()).isFalse();
        Outcome put = put();
        put.nanosLeft = 0;
        pass(1);
        assertThat(put.outcome).isEqualTo("UNAVAILABLE etcdserver: gave up waiting for the deployment");
    }

    @Test
    void heldRequestsAreBoundedInNumberAndTimeAndFailAsUnavailable() {
        chain.require(List.of("guard"));
        List<Outcome> flood = new ArrayList<>();
        for (int i = 0; i < HeldRequests.USER_HELD_MAX; i++) {
            flood.add(send("Put", "flooder"));
        }
        assertThat(send("Put", "flooder").outcome).startsWith("UNAVAILABLE etcdserver: too many requests wait");
        Outcome patient = put();

        flood.forEach(left -> left.nanosLeft = 0);
        pass(1);
        assertThat(flood.get(0).outcome).isEqualTo("UNAVAILABLE etcdserver: gave up waiting for request filter guard");
        assertThat(patient.outcome).isEqualTo(WAITS);
        time.pass(Duration.ofMillis(HeldRequests.HELD_MILLIS_MAX));
        assertThat(patient.outcome).startsWith("UNAVAILABLE");

        Outcome last = send("Put", "flooder");
        assertThat(last.outcome).isEqualTo(WAITS);
        chain.close();
        assertThat(List.of(last.outcome, put().outcome)).containsOnly("UNAVAILABLE etcdserver: server stopped");
    }

    @Test
    void aDeferredRequestIsAskedAboutAgainButNotByTheFiltersBefore() {
        List<String> asked = new ArrayList<>();
        add(request -> asked.add("first"), Map.of("service.ranking", 1));
        add(
                new RequestFilter() {
                    @Override
                    public boolean defers(FilteredRequest request, Duration waited) {
                        return waited.toSeconds() < 2;
                    }

                    @Override
                    public void check(FilteredRequest request) {
                        asked.add("second");
                    }
                },
                Map.of());
        Outcome put = put();

        pass(1);
        assertThat(put.outcome).isEqualTo(WAITS);
        pass(2);
        assertThat(put.outcome).isEqualTo(SERVED);
        assertThat(asked).containsExactly("first", "second");
    }

    private void pass(int seconds) {
        time.pass(Duration.ofSeconds(seconds));
    }

    private FilterState state() {
        assertThat(chain.states()).hasSize(1);
        return chain.states().get(0);
    }

    private Map<String, Object> addComponent(RequestFilter filter) {
        return add(filter, Map.of("component.name", "rules", "component.id", services, RequestFilter.METHODS, "Put"));
    }

    private Map<String, Object> add(RequestFilter filter, Map<String, Object> properties) {
        Map<String, Object> all = new HashMap<>(properties);
        all.put("service.id", services++);
        all.put("service.bundleid", 1L);
        chain.put(filter, all);
        return all;
    }

    private Outcome put() {
        return send("Put", "");
    }

    private Outcome send(String method, String user) {
        Outcome reply = new Outcome();
        chain.check(
                new ClientRequest(method, PutRequest.getDefaultInstance(), user, false, 0),
                reply,
                () -> reply.done(SERVED));
        return reply;
    }

    private static final class Outcome implements Reply<String> {
        String outcome = WAITS;
        long nanosLeft = Long.MAX_VALUE;

        @Override
        public void done(String response) {
            assertThat(outcome).isEqualTo(WAITS);
            outcome = response;
        }

        @Override
        public void failed(MemberException failure) {
            done(failure.code() + " " + failure.text());
        }

        @Override
        public long nanosLeft() {
            return nanosLeft;
        }
    }

    private static final class FakeBundles implements PluginBundles {
        Status status = Status.RUNNING;
        boolean updating;
        Map<PluginId, Selection> declared = Map.of();

        @Override
        public String name(long bundleId) {
            return BUNDLE;
        }

        @Override
        public boolean isActive(String bundle) {
            return status == Status.RUNNING || status == Status.WAITING;
        }

        @Override
        public boolean updating() {
            return updating;
        }

        @Override
        public void left(String bundle, boolean idle) {}

        @Override
        public Status status(String bundle, Set<Long> bound) {
            return status;
        }

        @Override
        public Map<PluginId, Selection> declared(Set<Long> bound) {
            return declared;
        }
    }

    /** Closing a timer of {@link ManualExecutors} would cancel the tasks of all. */
    private final class SeparateTimers implements MemberExecutors {
        @Override
        public SerialExecutor serial(String name, Runnable afterBurst) {
            return time.serial(name, afterBurst);
        }

        @Override
        public Pool pool(String name, int threads, int waitingMax) {
            return time.pool(name, threads, waitingMax);
        }

        @Override
        public Timer timer(String name) {
            Timer shared = time.timer(name);
            return new Timer() {
                private boolean closed;

                @Override
                public void every(long millis, Runnable task) {
                    shared.every(millis, () -> runUnlessClosed(task));
                }

                @Override
                public void after(long millis, Runnable task) {
                    shared.after(millis, () -> runUnlessClosed(task));
                }

                private void runUnlessClosed(Runnable task) {
                    if (!closed) {
                        task.run();
                    }
                }

                @Override
                public void close() {
                    closed = true;
                }
            };
        }
    }
}
