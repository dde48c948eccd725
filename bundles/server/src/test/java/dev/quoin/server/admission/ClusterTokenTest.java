package dev.quoin.server.admission;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.server.admission.PeerSurvey.Answer;
import dev.quoin.server.admission.PeerSurvey.Kind;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClusterTokenTest {
    private static final String TOKEN = "not-for-strangers";

    private final Node member = new Node(1);

    private static PeerState read(String json) {
        return PeerState.parse(json.getBytes(UTF_8)).orElseThrow();
    }

    private static boolean isNeededBy(PeerState other) {
        return ClusterToken.isNeededBy(List.of(new Answer(Node.url(1), Kind.STATE, other, "")), TOKEN);
    }

    @Test
    void anAnswerLacksTheTokenAndStillShowsWhoHasIt() {
        member.token = TOKEN;
        String json = member.state().json(false);
        assertThat(json).doesNotContain(TOKEN);
        assertThat(ClusterToken.isOf(read(json), TOKEN)).isTrue();
        assertThat(ClusterToken.isOf(read(json), "another")).isFalse();
        assertThat(ClusterToken.isOf(read(json), "")).isFalse();
    }

    @Test
    void aHashCountsForNoOtherMember() {
        member.token = TOKEN;
        String json = member.state().json(false).replace("" + Node.id(1), "" + Node.id(4));
        assertThat(ClusterToken.isOf(read(json), TOKEN)).isFalse();
    }

    @Test
    void theTokenIsToldOnlyBesideAMemberThatReportsItInPlaceOfTheHash() {
        assertThat(isNeededBy(member.state())).isFalse();
        member.token = TOKEN;
        assertThat(isNeededBy(member.state())).isTrue();
        PeerState told = read(member.state().json(true));
        assertThat(told.token()).isEqualTo(TOKEN);
        assertThat(isNeededBy(told))
                .as("two members do not keep each other telling it")
                .isFalse();
    }

    @Test
    void theDefaultIsNoSecret() {
        assertThat(read(member.state().json(false)).token()).isEqualTo("etcd-cluster");
    }
}
