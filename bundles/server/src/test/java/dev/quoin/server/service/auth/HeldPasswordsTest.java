package dev.quoin.server.service.auth;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.api.server.EtcdError;
import dev.quoin.env.fixture.ManualClock;
import dev.quoin.server.fixture.FakeMembers;
import dev.quoin.server.fixture.FutureReply;
import dev.quoin.server.fixture.ManualExecutors;
import dev.quoin.server.membership.AllowedEntries;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class HeldPasswordsTest {
    private static final String PROPOSED = "proposed";

    private final ManualExecutors time = new ManualExecutors(new ManualClock());
    private final FakeMembers members = new FakeMembers().voters(1, 2, 3).version("3.0.0");
    private final AtomicInteger decisions = new AtomicInteger();
    private final HeldPasswords held = at(CompatibilityLevel.V3_5);

    @ParameterizedTest
    @ValueSource(strings = {"3.4.0", "3.5.0"})
    void aPasswordWaitsUntilTheVersionIsDecided(String version) {
        FutureReply<String> early = send(held);
        time.pass(Duration.ofSeconds(5));
        assertThat(early).isNotDone();
        assertThat(decisions).hasValueBetween(2, 11);

        members.version(version);
        assertThat(send(held)).isCompletedWithValue(PROPOSED);
        time.pass(Duration.ofSeconds(1));
        assertThat(early).isCompletedWithValue(PROPOSED);
    }

    @ParameterizedTest
    @EnumSource(names = {"V3_4", "V3_6", "V3_7"})
    void nothingWaitsAtALevelThatKnowsTheFormOfTheEntry(CompatibilityLevel level) {
        assertThat(send(at(level))).isCompletedWithValue(PROPOSED);
        time.pass(Duration.ofSeconds(1));
        assertThat(decisions).hasValue(0);
    }

    @Test
    void theWaitIsBoundedInNumberAndTimeAndEndsWithTheMember() {
        List<FutureReply<String>> waiting =
                Stream.generate(() -> send(held)).limit(HeldPasswords.HELD_MAX).toList();
        assertThat(failure(send(held))).contains("start or remove the missing members");
        assertThat(waiting).noneMatch(FutureReply::isDone);

        time.pass(Duration.ofMillis(HeldPasswords.HELD_MILLIS_MAX + 1_000));
        assertThat(waiting).allMatch(reply -> failure(reply).contains("start or remove the missing members"));

        FutureReply<String> last = send(held);
        held.close();
        assertThat(failure(last)).contains(EtcdError.STOPPED.text());
    }

    private HeldPasswords at(CompatibilityLevel level) {
        return new HeldPasswords(
                new AllowedEntries(members.membership, level)::passwordsNeedVersion, decisions::incrementAndGet, time);
    }

    private static FutureReply<String> send(HeldPasswords to) {
        FutureReply<String> reply = new FutureReply<>();
        to.whenDecided(reply, () -> reply.done(PROPOSED));
        return reply;
    }

    private static String failure(FutureReply<String> reply) {
        return reply.exceptionally(Throwable::getMessage).getNow("waits");
    }
}
