package dev.quoin.server.membership;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.raft.ConfState;
import dev.quoin.itests.support.Fuzz;
import dev.quoin.itests.support.Seeded;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class MembershipJsonTest {

    private static final ClusterMember INITIAL =
            new ClusterMember(0xddd67b312462fd7bL, List.of("http://127.0.0.1:12380"), false, "m1", List.of());

    @Test
    void writesAnInitialMemberAsEtcdWritesItIntoItsFirstEntry() {
        assertThat(MembershipJson.member(INITIAL))
                .isEqualTo("{\"id\":15985099378392235387,\"peerURLs\":[\"http://127.0.0.1:12380\"],\"name\":\"m1\"}");
    }

    @Test
    void leavesOutWhatIsEmptyExceptPeerUrls() {
        ClusterMember learner = new ClusterMember(1, List.of(), true, "", List.of());
        assertThat(MembershipJson.member(learner)).isEqualTo("{\"id\":1,\"peerURLs\":[],\"isLearner\":true}");
        assertThat(MembershipJson.attributes("", List.of())).isEqualTo("{}");
    }

    @Test
    void writesRaftsConfigurationAsEtcdKeepsItInItsDatabase() {
        assertThat(MembershipJson.confState(ConfState.of(List.of(1L, 0xddd67b312462fd7bL), List.of())))
                .isEqualTo("{\"voters\":[1,15985099378392235387],\"auto_leave\":false}");
        ConfState joint = new ConfState(List.of(1L), List.of(2L), List.of(1L, 3L), List.of(3L), true);
        assertThat(MembershipJson.confState(joint))
                .isEqualTo("{\"voters\":[1],\"learners\":[2],\"voters_outgoing\":[1,3],\"learners_next\":[3],"
                        + "\"auto_leave\":true}");
    }

    @Test
    void escapesWhatGoEscapes() {
        assertThat(MembershipJson.attributes("a&<b>='", List.of()))
                .isEqualTo("{\"name\":\"a\\u0026\\u003cb\\u003e='\"}");
    }

    @Test
    void readsIdsAboveTheSignedRange() throws IOException {
        assertThat(MembershipJson.parseMembers(MembershipJson.members(List.of(INITIAL))))
                .containsExactly(INITIAL);
    }

    @Test
    void readsBackWhatItWrites() throws IOException {
        ClusterMember member = new ClusterMember(7, List.of("http://a:1"), true, "n\"ame", List.of("http://c:1"));
        assertThat(MembershipJson.parse(MembershipJson.member(member)).member()).isEqualTo(member);
    }

    @Test
    void takesNullsAndUnknownFieldsAsAbsent() throws IOException {
        MembershipJson.Parsed parsed =
                MembershipJson.parse("{\"id\":3,\"peerURLs\":null,\"future\":{\"a\":[1]},\"isPromote\":true}");
        assertThat(parsed.promote()).isTrue();
        assertThat(parsed.member()).isEqualTo(new ClusterMember(3, List.of(), false, "", List.of()));
    }

    @Test
    void refusesWhatIsNoMember() {
        assertThatThrownBy(() -> MembershipJson.parse("[1]"))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("not a member");
    }

    @Seeded
    void aDamagedListOfMembersIsReadOrRefused(long seed) throws IOException {
        List<ClusterMember> members = List.of(
                new ClusterMember(-seed - 1, List.of("http://a:2380"), false, "a", List.of("http://a:2379")),
                new ClusterMember(7, List.of("https://b:2380", "https://c:2380"), true, "", List.of()));
        String valid = MembershipJson.members(members);
        assertThat(MembershipJson.parseMembers(valid)).isEqualTo(members);
        Random random = new Random(seed);
        for (int round = 0; round < 200; round++) {
            Fuzz.accepts(
                    Fuzz.mutate(random, valid.getBytes(UTF_8)),
                    IOException.class,
                    input -> MembershipJson.parseMembers(new String(input, UTF_8)));
        }
    }
}
