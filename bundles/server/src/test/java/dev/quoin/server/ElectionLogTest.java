package dev.quoin.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.raft.RaftRole;
import dev.quoin.api.raft.SoftState;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ElectionLogTest {

    private final List<String> lines = new ArrayList<>();
    private final ElectionLog log = new ElectionLog(0xa1, lines::add);

    @Test
    void writesEtcdsLinesForAnElectionAndATransfer() {
        log.changed(new SoftState(0xb2, RaftRole.FOLLOWER), 2);
        log.changed(new SoftState(0, RaftRole.PRE_CANDIDATE), 2);
        log.changed(new SoftState(0, RaftRole.CANDIDATE), 3);
        log.changed(new SoftState(0xa1, RaftRole.LEADER), 3);
        log.changed(new SoftState(0xb2, RaftRole.FOLLOWER), 4);
        assertThat(lines)
                .containsExactly(
                        "a1 became follower at term 2",
                        "raft.node: a1 elected leader b2 at term 2",
                        "a1 is starting a new election at term 2",
                        "a1 became pre-candidate at term 2",
                        "raft.node: a1 lost leader b2 at term 2",
                        "a1 became candidate at term 3",
                        "a1 became leader at term 3",
                        "raft.node: a1 elected leader a1 at term 3",
                        "a1 became follower at term 4",
                        "raft.node: a1 changed leader from a1 to b2 at term 4");
    }

    @Test
    void writesTheStepsOfAnElectionThatTheOnlyVoterWinsAtOnce() {
        log.changed(new SoftState(0xa1, RaftRole.LEADER), 2);
        assertThat(lines)
                .containsExactly(
                        "a1 is starting a new election at term 1",
                        "a1 became candidate at term 2",
                        "a1 became leader at term 2",
                        "raft.node: a1 elected leader a1 at term 2");
    }
}
