package dev.quoin.server.apply;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.server.EtcdError;
import dev.quoin.env.fixture.CrashableDisk;
import dev.quoin.env.fixture.ManualClock;
import dev.quoin.env.fixture.RecordingMeters;
import dev.quoin.rpc.etcdserverpb.AlarmRequest;
import dev.quoin.rpc.etcdserverpb.AlarmRequest.AlarmAction;
import dev.quoin.rpc.etcdserverpb.AlarmType;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import dev.quoin.server.config.DataDirectory;
import dev.quoin.server.config.StateFile;
import dev.quoin.server.fixture.FakeMembers;
import dev.quoin.server.fixture.ManualExecutors;
import dev.quoin.server.fixture.Proposing;
import dev.quoin.server.fixture.ScriptedLoop;
import dev.quoin.server.membership.Conditions;
import dev.quoin.server.membership.Removal;
import dev.quoin.server.proposal.NoSpaceAlarm;
import dev.quoin.server.proposal.Workers;
import dev.quoin.server.service.maintenance.OrphanedAlarms;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which NOSPACE alarms member 1 of three disarms. It knows them only from its store, as after a restart or a snapshot. */
class TemporaryAlarmsTest {

    private final ScriptedLoop scripted = new ScriptedLoop();
    private final FakeMembers members = new FakeMembers().voters(1, 2, 3);
    private final ManualClock clock = new ManualClock();
    private final Proposing proposing = new Proposing(scripted, members.membership, clock, new RecordingMeters());
    private final Conditions conditions = members.conditions(proposing.peers);
    private final Alarms applied = new Alarms(() -> true);
    private final Alarms loaded = new Alarms(() -> true);
    private final NoSpaceAlarm noSpace = new NoSpaceAlarm(1, loaded, proposing.proposals, conditions);
    private final OrphanedAlarms orphaned = new OrphanedAlarms(loaded, members.membership, conditions, noSpace);

    @AfterEach
    void close() throws Exception {
        scripted.close();
    }

    @Test
    void disarmsThatOfARemovedMemberOneProposalAtATime() throws Exception {
        apply(Alarms.asTemporary(request(AlarmAction.ACTIVATE, 3)));
        members.membership.remove(members.store.begin(), 3, Removal.REQUESTED);
        orphaned.run();
        orphaned.run();
        assertThat(proposed()).containsExactly(request(AlarmAction.DEACTIVATE, 3));

        proposing.proposals.answer(scripted.proposed().get(0).getHeader().getID(), Outcome.failed(EtcdError.TIMEOUT));
        orphaned.run();
        assertThat(proposed()).hasSize(2);
    }

    @Test
    void keepsWhatTheQuotaOrAnOperatorRaised() throws Exception {
        apply(request(AlarmAction.ACTIVATE, 0));
        apply(Alarms.asTemporary(request(AlarmAction.ACTIVATE, 3)));
        apply(request(AlarmAction.ACTIVATE, 3));
        members.membership.remove(members.store.begin(), 3, Removal.REQUESTED);
        orphaned.run();
        assertThat(proposed()).isEmpty();
        assertThat(proposing.peers.asked).isEmpty();
    }

    @ParameterizedTest(name = "member 1 is full: {0}, member 2 says {1}, member 3 answers {2}: {3} proposals")
    @CsvSource({"false,'',503,1", "false,'',200,0", "false,LOW_SPACE,503,0", "true,'',503,0"})
    void disarmsThatOfAMemberThatIsDownIfAQuorumHasRoom(boolean full, String page, int status, int count)
            throws Exception {
        apply(Alarms.asTemporary(request(AlarmAction.ACTIVATE, 3)));
        conditions.set(Conditions.Condition.LOW_SPACE, full);
        proposing.peers.answers("http://p:2", 200, page);
        proposing.peers.answers("http://p:3", status, "LOW_SPACE");
        orphaned.run();
        assertThat(proposed()).hasSize(count);
    }

    @Test
    void marksTheAlarmThatItRaisedBeforeItsUpgrade() throws Exception {
        CrashableDisk disk = new CrashableDisk();
        DataDirectory directory = DataDirectory.of(Path.of("/m"), "");
        disk.createDirectories(directory.snap());
        StateFile file = new StateFile(directory, disk);
        file.update(state -> state.withSpaceAlarm(true));
        noSpace.keepIn(file, new Workers(new ManualExecutors(clock)));
        apply(request(AlarmAction.ACTIVATE, 1));
        noSpace.withdrawIfQuorumHasRoom();
        apply(proposed().get(0));
        assertThat(loaded.get(AlarmType.NOSPACE)).hasSize(1).allMatch(loaded::temporary);
    }

    private void apply(AlarmRequest request) throws Exception {
        applied.apply(members.store.begin(), request);
        loaded.load(members.store);
    }

    private List<AlarmRequest> proposed() throws Exception {
        return scripted.proposed().stream().map(InternalRaftRequest::getAlarm).toList();
    }

    private static AlarmRequest request(AlarmAction action, long member) {
        return AlarmRequest.newBuilder()
                .setAction(action)
                .setMemberID(member)
                .setAlarm(AlarmType.NOSPACE)
                .build();
    }
}
