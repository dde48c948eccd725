package dev.quoin.server.service.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.server.fixture.FakeMembers;
import dev.quoin.server.fixture.FakePeers;
import dev.quoin.server.fixture.ScriptedLoop;
import dev.quoin.server.membership.EtcdRelease;
import dev.quoin.server.membership.MemberVersions;
import dev.quoin.server.membership.Removal;
import dev.quoin.server.membership.Version;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The leader decides the lowest version of all members, and lowers it only in a downgrade. Member 1 of three, at level 3.5. */
class ClusterVersionsTest {

    private final FakePeers peers = new FakePeers();
    private final FakeMembers members = new FakeMembers().voters(1, 2, 3);
    private final ScriptedLoop scripted = new ScriptedLoop();
    private final List<String> proposed = new ArrayList<>();
    private final List<Runnable> underWay = new ArrayList<>();
    private boolean allowed = true;
    private final ClusterVersions versions = new ClusterVersions(
            ScriptedLoop.ID,
            members.membership,
            new MemberVersions(peers, 0xabc, Duration.ofSeconds(7)),
            scripted.loop,
            new Proposer(),
            version -> allowed);

    @BeforeEach
    void lead() throws Exception {
        members.membership.versions().setOwn(EtcdRelease.V3_5);
        scripted.leads(ScriptedLoop.ID);
        announces(2, "3.5.33");
        announces(3, "3.4.23");
    }

    @AfterEach
    void close() throws IOException {
        scripted.close();
    }

    @Test
    void proposesNoVersionThatTheStateDoesNotAllow() {
        allowed = false;
        versions.monitor();
        assertThat(proposed).isEmpty();
        allowed = true;
        versions.monitor();
        assertThat(proposed).hasSize(1);
    }

    @Test
    void decidesTheLowestOfAll() {
        versions.monitor();
        assertThat(proposed).containsExactly("3.4.0");
        assertThat(peers.asked).containsExactly("GET http://p:2/version", "GET http://p:3/version");
    }

    @Test
    void proposesNothingWhileAProposalIsUnderWay() {
        versions.monitor();
        versions.monitor();
        assertThat(proposed).containsExactly("3.4.0");
        underWay.remove(0).run();
        versions.monitor();
        assertThat(proposed).containsExactly("3.4.0", "3.4.0");
    }

    @Test
    void decidesNothingUnlessItLeads() throws Exception {
        scripted.leads(2);
        versions.monitor();
        assertThat(peers.asked).isEmpty();
        assertThat(proposed).isEmpty();
    }

    @Test
    void raisesTheVersionOnceTheLastOldMemberIsGone() throws Exception {
        members.version("3.4.0");
        versions.monitor();
        assertThat(proposed).isEmpty();
        members.membership.remove(members.store.begin(), 3, Removal.REQUESTED);
        versions.monitor();
        assertThat(proposed).containsExactly("3.5.0");
    }

    /** What keeps a migration reversible: the version is never above the level of a member that has not been raised. */
    @Test
    void aMemberAtLevel34KeepsTheClusterAtItsVersionWhateverTheOthersAre() throws Exception {
        members.membership.versions().setOwn(EtcdRelease.V3_4);
        announces(3, "3.5.33");
        versions.monitor();
        assertThat(proposed).containsExactly("3.4.0");
        underWay.remove(0).run();
        members.version("3.4.0");
        versions.monitor();
        members.membership.remove(members.store.begin(), 2, Removal.REQUESTED);
        members.membership.remove(members.store.begin(), 3, Removal.REQUESTED);
        versions.monitor();
        assertThat(proposed).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({
        "'',    '',    3.0.0",
        "'',    3.4.0, 3.4.0",
        "3.0.0, '',    ''",
        "3.0.0, 3.5.0, 3.5.0",
        "3.4.0, '',    ''",
        "3.4.0, 3.4.0, ''",
        "3.4.0, 3.5.0, 3.5.0",
        "3.5.0, 3.4.0, ''",
    })
    void decidesAsEtcdDoes(String current, String lowest, String decided) {
        assertThat(ClusterVersions.decide(Version.parse(lowest).stream().toList(), current, Optional.empty())
                        .map(Version::toString)
                        .orElse(""))
                .isEqualTo(decided);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "not json", "[]", "{\"etcdserver\":\"not_decided\"}", "{\"etcdcluster\":\"3.4.0\"}"})
    void takesAnAnswerThatIsNoVersionForNone(String answer) {
        members.version("3.0.0");
        peers.answers("http://p:2", 200, answer);
        versions.monitor();
        assertThat(proposed).isEmpty();
    }

    @Test
    void triesTheNextUrlWhereOneFails() throws Exception {
        members.membership.updateRaftAttributes(members.store.begin(), 2, List.of("http://x:1", "http://p:2"), false);
        versions.monitor();
        assertThat(peers.asked).startsWith("GET http://x:1/version", "GET http://p:2/version");
        assertThat(proposed).containsExactly("3.4.0");
    }

    @Test
    void lowersTheVersionAtOnceAndEndsTheDowngradeWhenAllMembersRunTheTarget() {
        members.membership.versions().setOwn(EtcdRelease.V3_7);
        members.version("3.7.0").membership.setDowngrade(members.store.begin(), true, "3.6.0");
        announces(2, "3.7.1");
        announces(3, "3.7.1");
        assertThat(round()).containsExactly("3.6.0");

        members.version("3.6.0");
        assertThat(round()).as("not raised again").isEmpty();
        announces(2, "3.6.14");
        announces(3, "3.6.14");
        assertThat(round()).as("this member still runs 3.7").isEmpty();
        members.membership.versions().setOwn(EtcdRelease.V3_6);
        assertThat(round()).containsExactly("end");
    }

    @Test
    void raisesTheVersionAgainAfterACancelledDowngrade() {
        members.membership.versions().setOwn(EtcdRelease.V3_7);
        announces(2, "3.7.1");
        announces(3, "3.7.1");
        members.version("3.6.0").membership.setDowngrade(members.store.begin(), true, "3.6.0");
        assertThat(round()).isEmpty();
        members.membership.setDowngrade(members.store.begin(), false, "");
        assertThat(round()).containsExactly("3.7.0");
    }

    @Test
    void lowersTheVersionTo34OnlyWhenNoMemberOf35IsLeft() {
        members.membership.versions().setOwn(EtcdRelease.V3_4);
        members.version("3.5.0").membership.setDowngrade(members.store.begin(), true, "3.4.0");
        assertThat(round()).isEmpty();
        announces(2, "3.4.23");
        assertThat(round()).containsExactly("3.4.0");
        members.version("3.4.0");
        assertThat(round()).containsExactly("end");
    }

    @Test
    void decidesAgainAfterAProposalHasThrown() {
        ClusterVersions failing = new ClusterVersions(
                1,
                members.membership,
                new MemberVersions(peers, 1, Duration.ofSeconds(7)),
                scripted.loop,
                new ClusterVersions.Proposer() {
                    @Override
                    public void proposeVersion(Version version, Runnable done) {
                        proposed.add(version.toString());
                        throw new IllegalStateException("injected");
                    }

                    @Override
                    public void proposeEndOfDowngrade(Runnable done) {
                        done.run();
                    }
                },
                version -> true);
        failing.monitor();
        failing.monitor();
        assertThat(proposed).hasSize(2);
    }

    @ParameterizedTest
    @CsvSource({"3.5.33, 3.5.0", "3.6.5, 3.5.0", "3.4.23, 3.4.0"})
    void aQuorumDecidesTheFirstVersionWithoutAskingAMemberThatHasNeverStarted(String other, String decided) {
        members.version("3.0.0");
        announces(2, other);
        versions.decideWithQuorum(id -> id == 2);
        versions.decideWithQuorum(id -> id == 2);
        assertThat(proposed).containsExactly(decided);
        assertThat(peers.asked).containsExactly("GET http://p:2/version");
    }

    @Test
    void nothingIsDecidedEarlyWithoutAQuorumOrAtAnotherVersionThanTheInitialOne() {
        versions.decideWithQuorum(id -> true);
        members.version("3.0.0");
        versions.decideWithQuorum(id -> false);
        members.version("3.4.0");
        announces(3, "3.5.33");
        versions.decideWithQuorum(id -> true);
        assertThat(proposed).isEmpty();
    }

    /** What one run of both monitors proposes. */
    private List<String> round() {
        proposed.clear();
        versions.monitor();
        versions.monitorDowngrade();
        underWay.forEach(Runnable::run);
        underWay.clear();
        return proposed;
    }

    private final class Proposer implements ClusterVersions.Proposer {
        @Override
        public void proposeVersion(Version version, Runnable done) {
            proposed.add(version.toString());
            underWay.add(done);
        }

        @Override
        public void proposeEndOfDowngrade(Runnable done) {
            proposed.add("end");
            underWay.add(done);
        }
    }

    private void announces(long id, String version) {
        peers.answers("http://p:" + id, 200, "{\"etcdserver\":\"" + version + "\",\"etcdcluster\":\"3.4.0\"}");
    }
}
