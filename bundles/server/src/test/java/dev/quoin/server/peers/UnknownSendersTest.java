package dev.quoin.server.peers;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.peer.PeerRequest;
import dev.quoin.api.peer.PeerResponse;
import dev.quoin.api.raft.Message;
import dev.quoin.api.raft.MessageType;
import dev.quoin.env.fixture.ManualClock;
import dev.quoin.server.fixture.FakeMembers;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.EtcdRelease;
import dev.quoin.server.membership.MemberIds;
import dev.quoin.server.membership.MemberInquiry;
import dev.quoin.server.membership.Membership;
import dev.quoin.server.membership.MembershipJson;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Member 1 hears of member 9. {@code TwoHistoriesTest} has real members. */
class UnknownSendersTest {
    private static final long ALONE = MemberIds.cluster(List.of(1L));

    private final List<String> reports = new ArrayList<>();
    private final List<String> followers = new ArrayList<>();
    private final ManualClock clock = new ManualClock();
    private List<Long> theirMembers = List.of(1L, 9L);
    private long theirRemoved;
    private boolean answers = true;

    private CompletableFuture<PeerResponse> answer(PeerRequest request) {
        String members = MembershipJson.members(theirMembers.stream()
                .map(id -> new ClusterMember(id, List.of(), false, "", List.of()))
                .toList());
        int status = request.path().equals("/members") ? 200 : request.path().endsWith("/" + theirRemoved) ? 410 : 404;
        return answers
                ? CompletableFuture.completedFuture(new PeerResponse(status, Map.of(), members.getBytes(UTF_8)))
                : CompletableFuture.failedFuture(new IOException());
    }

    private UnknownSenders member(long clusterId, Long... logged) {
        Membership membership = new FakeMembers().voters(1).membership;
        membership.versions().setOwn(EtcdRelease.V3_5);
        return new UnknownSenders(
                1,
                clusterId,
                false,
                Set.of(logged),
                membership,
                new MemberInquiry(this::answer, clusterId, Duration.ofSeconds(1)),
                clock,
                (sender, leads, what) -> (leads ? reports : followers).add(what));
    }

    private static boolean admits(UnknownSenders member, MessageType type) {
        member.introduced(9, List.of("http://other:2380"));
        return member.admits(Message.of(type, 1, 9, 2));
    }

    @Test
    void aSingleMemberIgnoresACandidateAndReportsALeader() {
        UnknownSenders member = member(ALONE, 1L);
        assertThat(admits(member, MessageType.VOTE)).isFalse();
        assertThat(reports).isEmpty();
        assertThat(admits(member, MessageType.HEARTBEAT)).isFalse();
        assertThat(reports).singleElement().asString().contains("http://other:2380", "another history");
    }

    @Test
    void aCallerThatSendsNoMessageIsReportedOnceASecond() {
        UnknownSenders member = member(ALONE, 1L);
        for (int call = 0; call < 4; call++) {
            member.introduced(9, List.of("http://other:2380"));
            clock.pass(Duration.ofMillis(500));
        }
        assertThat(followers).singleElement().asString().contains("http://other:2380");
        assertThat(reports).isEmpty();
    }

    @Test
    void aSenderMustKnowAnotherMemberOfTheLog() {
        assertThat(admits(member(ALONE, 1L, 2L, 3L), MessageType.APP)).isFalse();
        theirRemoved = 3;
        assertThat(admits(member(ALONE, 1L, 2L, 3L), MessageType.APP)).isTrue();
        theirMembers = List.of(2L, 9L);
        assertThat(admits(member(ALONE, 1L, 2L), MessageType.APP)).isTrue();
    }

    @Test
    void aSilentSenderIsAskedAgain() {
        UnknownSenders member = member(ALONE, 1L, 2L);
        theirMembers = List.of(2L, 9L);
        answers = false;
        assertThat(admits(member, MessageType.APP)).isFalse();
        answers = true;
        clock.pass(Duration.ofSeconds(1));
        assertThat(admits(member, MessageType.APP)).isTrue();
        assertThat(reports).isEmpty();
    }

    @Test
    void keepsStillDuringAReplayAndForMembersThatDidNotBootstrapAlone() {
        assertThat(admits(member(ALONE, 1L, 9L), MessageType.APP)).isTrue();
        assertThat(admits(member(7, 1L, 2L, 3L), MessageType.APP)).isTrue();
        assertThat(admits(member(ALONE), MessageType.APP)).isTrue();
    }
}
