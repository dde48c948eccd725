package dev.quoin.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.filter.FilteredRequest;
import dev.quoin.api.filter.RequestFilter;
import dev.quoin.api.metrics.Meters;
import dev.quoin.api.server.Member;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** The first and last requests, on a member whose limits have not been read. */
class MemberLimitsTest {
    private final FilteredRequest request = answering(
            FilteredRequest.class, Map.of("user", "", "puts", List.of(), "message", RangeRequest.getDefaultInstance()));

    @Test
    void theyPassWhereNoLimitCanBeSet() {
        try (MemberLimits limits = unread(false)) {
            assertThatCode(() -> limits.check(request)).doesNotThrowAnyException();
        }
    }

    @Test
    void theyDoNotPassBecauseTheMemberIsSlow() {
        try (MemberLimits limits = unread(true)) {
            assertThatThrownBy(() -> limits.check(request)).hasMessageEndingWith("reading its limits");
        }
    }

    @Test
    void theLastOnesDoNotPassBecauseTheMemberIsGoing() {
        List<RequestFilter> registered = new CopyOnWriteArrayList<>();
        Member member = answering(Member.class, Map.of("serving", false, "filterSettingsReserved", true));
        try (MemberLimits limits = new MemberLimits(member, new Refusals(Meters.NONE), filter -> {
            registered.add(filter);
            return () -> registered.remove(filter);
        })) {
            limits.start();
            limits.retire();
            assertThat(registered).containsExactly(limits);
            assertThatThrownBy(() -> limits.check(request)).hasMessage("etcdserver: server stopped");
        }
        assertThat(registered).isEmpty();
    }

    private static MemberLimits unread(boolean reserved) {
        Member member = answering(Member.class, Map.of("serving", false, "filterSettingsReserved", reserved));
        return new MemberLimits(member, new Refusals(Meters.NONE), filter -> () -> {});
    }

    private static <T> T answering(Class<T> type, Map<String, Object> answers) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> answers.get(method.getName())));
    }
}
