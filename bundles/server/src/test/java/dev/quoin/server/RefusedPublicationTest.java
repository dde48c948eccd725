package dev.quoin.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.env.fixture.ManualClock;
import dev.quoin.env.fixture.RecordingMeters;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.server.apply.Headers;
import dev.quoin.server.fixture.FakeMembers;
import dev.quoin.server.fixture.Proposing;
import dev.quoin.server.fixture.ScriptedLoop;
import dev.quoin.server.membership.AllowedEntries;
import dev.quoin.server.proposal.Proposals;
import dev.quoin.server.proposal.RequestSizes;
import dev.quoin.server.service.cluster.MemberPublisher;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A refusal is told while the proposal is made; whoever proposes again from there does so for ever. */
class RefusedPublicationTest {
    /** More than may be committed but not applied. */
    private static final long COMMITTED = 5_001;

    private final ManualClock clock = new ManualClock();
    private final ScriptedLoop scripted = new ScriptedLoop(COMMITTED);
    private final FakeMembers members = new FakeMembers().add(ScriptedLoop.ID, false, "");
    private Proposals proposals;

    @AfterEach
    void close() throws IOException {
        scripted.close();
    }

    @Test
    void aStoppedMemberDoesNotTryAgain() throws Exception {
        MemberPublisher publication = publication(CompatibilityLevel.V3_5);
        proposals.close();
        publication.publish(() -> {
            throw new AssertionError("published");
        });
        publication.publishRefused();
        scripted.settle();
        assertThat(scripted.raft.proposed).as("proposed again").hasSizeLessThan(2);
    }

    @Test
    void aMemberThatLagsPublishesAtOnceBecauseItsClientsWaitForThat() throws Exception {
        publication(CompatibilityLevel.V3_6).publish(() -> {});
        scripted.settle();
        assertThat(scripted.raft.proposed).hasSize(1);
    }

    @Test
    @Timeout(60)
    void aPublicationThatFoundNoRoomIsTriedAgainOnce() throws Exception {
        MemberPublisher publication = publication(CompatibilityLevel.V3_6);
        AtomicBoolean full = new AtomicBoolean();
        ByteString value = ByteString.copyFrom(new byte[500_000]);
        while (!full.get()) {
            proposals.propose(
                    InternalRaftRequest.newBuilder()
                            .setPut(PutRequest.newBuilder().setValue(value)),
                    outcome -> full.set(true));
        }
        publication.publish(() -> {});
        publication.publishRefused();
        scripted.settle();
        assertThat(scripted.raft.proposed).isEmpty();

        refuseWhatWaits();
        publication.publishRefused();
        publication.publishRefused();
        scripted.settle();
        assertThat(scripted.raft.proposed).hasSize(1);
    }

    private void refuseWhatWaits() {
        clock.pass(Duration.ofSeconds(3));
        proposals.expire();
    }

    private MemberPublisher publication(CompatibilityLevel level) {
        RequestSizes sizes = new RequestSizes(1 << 20, () -> Integer.MAX_VALUE);
        proposals = new Proposing(scripted, members.membership, clock, sizes, level, new RecordingMeters()).proposals;
        Headers headers = new Headers(3, ScriptedLoop.ID, () -> 2);
        return new MemberPublisher(
                MemberPublisherTest.OPTIONS,
                headers,
                members.membership,
                proposals,
                new AllowedEntries(members.membership, level));
    }
}
