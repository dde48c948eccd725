package dev.quoin.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.spring.LeaderWait.Contact;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class LeaderWaitTest {
    private static final Duration ALMOST = LeaderWait.PATIENCE.minusNanos(1);

    private long now = Duration.ofDays(1).toNanos();
    private final LeaderWait wait =
            new LeaderWait(codes -> Contact.valueOf(codes.iterator().next()), () -> now);

    private boolean isReady(Duration later, Contact contact) {
        now += later.toNanos();
        return wait.next(Map.of(contact.name(), "a text")).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"NO_LEADER", "UNREACHABLE"})
    void aStartingCopyWaitsUntilNobodyHasAnsweredForAWhile(Contact unanswered) {
        assertThat(isReady(Duration.ZERO, unanswered)).isFalse();
        assertThat(isReady(ALMOST, unanswered)).isFalse();
        assertThat(isReady(Duration.ofHours(1), Contact.ANSWERED)).isFalse();
        assertThat(isReady(ALMOST, unanswered)).isFalse();
        assertThat(isReady(Duration.ofNanos(1), unanswered)).isTrue();
    }

    @Test
    void aReadyCopyStaysReadyWithoutALeaderButNotWithAProblemOfItsOwn() {
        assertThat(wait.next(Map.of())).isEmpty();
        assertThat(isReady(Duration.ZERO, Contact.NO_LEADER)).isTrue();
        assertThat(isReady(Duration.ZERO, Contact.ANSWERED)).isFalse();
    }

    @Test
    void aCopyThatIsReadyToPublishItsNameStaysSoUntilItsMemberVotes() {
        assertThat(isReady(Duration.ZERO, Contact.UNREACHABLE)).isFalse();
        assertThat(isReady(LeaderWait.PATIENCE, Contact.UNREACHABLE)).isTrue();
        assertThat(isReady(Duration.ZERO, Contact.ANSWERED)).isTrue();
        assertThat(wait.next(Map.of())).isEmpty();
        assertThat(isReady(Duration.ZERO, Contact.ANSWERED)).isFalse();
    }

    @Test
    void aMemberWhoseOwnNameDoesNotResolveIsUnreachable() {
        Contacts contacts = new Contacts(null, () -> {
            throw new AssertionError("there is no cluster to ask");
        });
        // The JDK refuses this address without asking a name server.
        assertThat(contacts.of(Set.of("starting"), List.of("http://[::g]:2379")))
                .isEqualTo(Contact.UNREACHABLE);
        assertThat(contacts.of(Set.of("starting"), List.of("http://127.0.0.1:2379")))
                .isEqualTo(Contact.ANSWERED);
    }
}
