package dev.quoin.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.filter.FilteredRequest;
import dev.quoin.api.filter.RequestFilter;
import dev.quoin.api.metrics.Meters;
import dev.quoin.api.server.Member;
import dev.quoin.api.server.MemberException;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The first and last requests, on a member whose limits have not been read. */
class MemberLimitsTest {
    private final FilteredRequest request = answering(
            FilteredRequest.class,
            Map.of("user", "", "isRoot", true, "puts", List.of(), "message", RangeRequest.getDefaultInstance()));

    private final List<RequestFilter> registered = new CopyOnWriteArrayList<>();

    @Test
    void theyPassWhereNoLimitCanBeSet() throws MemberException {
        try (MemberLimits limits = unread(false)) {
            assertThat(limits.defers(request, Duration.ZERO)).isFalse();
            assertThatCode(() -> limits.check(request)).doesNotThrowAnyException();
        }
    }

    @Test
    void theyWaitHoweverSlowTheMemberIs() throws MemberException {
        try (MemberLimits limits = unread(true)) {
            assertThat(limits.defers(request, Duration.ofSeconds(30))).isTrue();
        }
    }

    @Test
    void theLastOnesDoNotPassBecauseTheMemberIsGoing() {
        try (MemberLimits limits = unread(true)) {
            limits.start();
            limits.retire();
            assertThat(registered).containsExactly(limits);
            assertThatThrownBy(() -> limits.check(request)).hasMessage("etcdserver: server stopped");
        }
        assertThat(registered).isEmpty();
    }

    @Test
    void oneThatOutlastsTheBundleDoesNotPassForLackOfLimits() {
        MemberLimits limits = unread(true);
        limits.start();
        limits.close();

        assertThatThrownBy(() -> limits.check(request)).hasMessage("etcdserver: server stopped");
    }

    @Test
    void pollingGoesOnAfterAnError() throws InterruptedException {
        CountDownLatch polls = new CountDownLatch(2);
        Member member = (Member) Proxy.newProxyInstance(
                Member.class.getClassLoader(), new Class<?>[] {Member.class}, (proxy, method, arguments) -> {
                    polls.countDown();
                    throw new NoClassDefFoundError("injected");
                });
        try (MemberLimits limits = new MemberLimits(member, new Refusals(Meters.NONE), this::register, () -> false)) {
            limits.start();
            assertThat(polls.await(20, TimeUnit.SECONDS)).isTrue();
        }
    }

    private MemberLimits unread(boolean reserved) {
        Member member = answering(Member.class, Map.of("serving", false, "filterSettingsReserved", reserved));
        return new MemberLimits(member, new Refusals(Meters.NONE), this::register, () -> false);
    }

    private MemberLimits.Registration register(RequestFilter filter) {
        registered.add(filter);
        return new MemberLimits.Registration() {
            @Override
            public void setIdle(boolean idle) {
                throw new AssertionError("the limits have not been read");
            }

            @Override
            public void unregister() {
                registered.remove(filter);
            }
        };
    }

    private static <T> T answering(Class<T> type, Map<String, Object> answers) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> answers.get(method.getName())));
    }
}
