package dev.quoin.simulation;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quoin.api.mvcc.WatchEvents;
import dev.quoin.api.mvcc.WatchListener;
import dev.quoin.api.mvcc.WatchSpec;
import dev.quoin.api.server.Caller;
import dev.quoin.api.server.Reply;
import dev.quoin.raft.RaftCores;
import dev.quoin.rpc.etcdserverpb.LeaseGrantRequest;
import dev.quoin.rpc.etcdserverpb.LeaseGrantResponse;
import dev.quoin.rpc.etcdserverpb.LeaseKeepAliveRequest;
import dev.quoin.rpc.etcdserverpb.LeaseKeepAliveResponse;
import dev.quoin.rpc.etcdserverpb.MemberAddRequest;
import dev.quoin.rpc.etcdserverpb.MemberAddResponse;
import dev.quoin.rpc.etcdserverpb.MemberUpdateRequest;
import dev.quoin.rpc.etcdserverpb.MemberUpdateResponse;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.PutResponse;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.server.OpenedMember;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * No write, read, renewal or watch event waits for a timer. Three voters and a learner run on a network and disks of fixed
 * latency, and then all timers stop: no tick, heartbeat, retry or delayed task runs again.
 */
class WithoutTimersTest {

    private static final ByteString KEY = ByteString.copyFromUtf8("pear");
    private static final long START_MILLIS = 10_000;

    /** With one entry in each append, more than a follower's window of appends in flight. */
    private static final int BURST = 2_000;

    private final World world = new World(
            1,
            new RaftCores(),
            random -> new Settings(
                    3,
                    4,
                    0,
                    1,
                    0,
                    100,
                    1_000,
                    100_000,
                    5_000,
                    true,
                    true,
                    1,
                    true,
                    false,
                    false,
                    List.of("3.5"),
                    1L << 30));
    private final List<Machine> voters = world.machines().subList(0, 3);
    private final Machine learner = world.machines().get(3);

    @BeforeEach
    void startMembersAndStopTimers() {
        world.network().conditions(0, 0, 0);
        world.machines().forEach(machine -> machine.pace().slowDisk(0));
        world.begin();
        pass(START_MILLIS);
        MemberAddRequest add = MemberAddRequest.newBuilder()
                .addPeerURLs(learner.peerUrl())
                .setIsLearner(true)
                .build();
        Answer<MemberAddResponse> added =
                send(leader(), (member, reply) -> member.cluster().add(Caller.LOCAL, add, reply));
        pass(START_MILLIS);
        assertThat(added).isCompleted();
        String cluster = world.machines().stream()
                .map(machine -> machine.name() + "=" + machine.peerUrl())
                .collect(Collectors.joining(","));
        learner.commission(cluster, "existing");
        pass(START_MILLIS);
        world.scheduler().stopTimers();
        runUntilIdle();
    }

    @Test
    void aWriteThroughAnyVoterIsAnsweredAndAppliedEverywhere() {
        for (Machine writer : voters) {
            assertAppliedEverywhere(put(writer));
        }
    }

    @Test
    void aWatcherAtAnyVoterSeesEachWriteOfALoneClient() throws Exception {
        for (Machine watcher : voters) {
            List<Long> seen = watch(watcher, 0);
            for (Machine writer : voters) {
                long revision = put(writer);
                assertThat(seen)
                        .as("at %s, written through %s", watcher.name(), writer.name())
                        .endsWith(revision);
            }
        }
    }

    @Test
    void aWatcherThatStartsInThePastCatchesUp() throws Exception {
        long first = put(leader());
        long second = put(leader());
        for (Machine watcher : voters) {
            assertThat(watch(watcher, first)).as(watcher.name()).containsExactly(first, second);
        }
    }

    @Test
    void aLinearizableReadAtAnyVoterSeesTheLastWrite() {
        for (Machine reader : voters) {
            for (Machine writer : voters) {
                long revision = put(writer);
                assertThat(get(reader, false)).isEqualTo(revision);
            }
        }
    }

    @Test
    void aSerializableReadAtTheLearnerSeesTheLastWrite() {
        long revision = put(leader());

        assertThat(get(learner, true)).isEqualTo(revision);
    }

    @Test
    void aLeaseIsGrantedAndRenewedThroughAnyVoter() {
        LeaseGrantRequest grant = LeaseGrantRequest.newBuilder().setTTL(60).build();
        for (Machine granter : voters) {
            LeaseGrantResponse lease =
                    call(granter, (member, reply) -> member.leases().grant(Caller.LOCAL, grant, reply));
            LeaseKeepAliveRequest renewal =
                    LeaseKeepAliveRequest.newBuilder().setID(lease.getID()).build();
            for (Machine renewer : voters) {
                LeaseKeepAliveResponse renewed =
                        call(renewer, (member, reply) -> member.leases().keepAlive(Caller.LOCAL, renewal, reply));
                assertThat(renewed.getTTL()).isEqualTo(60);
            }
        }
    }

    @Test
    void followersThatWerePausedByAFullWindowApplyAllWrites() {
        List<Answer<PutResponse>> answers = new ArrayList<>();
        for (int i = 0; i < BURST; i++) {
            answers.add(send(voters.get(i % voters.size()), WithoutTimersTest::put));
        }
        runUntilIdle();

        assertThat(answers).allMatch(answer -> answer.isDone() && !answer.isCompletedExceptionally());
        assertAppliedEverywhere(member(leader()).revision());
    }

    @Test
    void writesDuringALeadershipTransferAreAnsweredWhileTheNewLeaderProbes() {
        Machine former = leader();
        member(former).transferLeadership(() -> {});
        List<Answer<PutResponse>> answers = voters.stream()
                .map(writer -> this.<PutResponse>send(writer, WithoutTimersTest::put))
                .toList();
        runUntilIdle();

        assertThat(leader()).isNotSameAs(former);
        assertThat(answers).allMatch(answer -> answer.isDone() && !answer.isCompletedExceptionally());
        long revision = member(leader()).revision();
        assertAppliedEverywhere(revision);
        assertThat(get(former, false)).isEqualTo(revision);
    }

    @Test
    void aLeaderTakesAChangeOfMembershipBeforeItHasAppliedTheOneThatAFollowerAnswered() {
        Machine leader = leader();
        Machine follower = voters.get((voters.indexOf(leader) + 1) % voters.size());
        MemberUpdateRequest update = MemberUpdateRequest.newBuilder()
                .setID(member(learner).id())
                .addPeerURLs(learner.peerUrl())
                .build();
        BiConsumer<OpenedMember, Reply<MemberUpdateResponse>> change =
                (member, reply) -> member.cluster().update(Caller.LOCAL, update, reply);
        // Each thread starts after a random time, so in some rounds the follower answers before the leader applies.
        for (int round = 0; round < 200; round++) {
            Answer<MemberUpdateResponse> first = send(follower, change);
            world.runUntil(first::isDone, START_MILLIS, Violation.NOT_WHOLE_IN_TIME, "the follower answers");

            assertThat(call(leader, change).getMembersCount()).isEqualTo(4);
        }
    }

    private void assertAppliedEverywhere(long revision) {
        for (Machine machine : world.machines()) {
            assertThat(member(machine).revision()).as(machine.name()).isEqualTo(revision);
        }
    }

    /** Returns the revision of the put. */
    private long put(Machine machine) {
        return this.<PutResponse>call(machine, WithoutTimersTest::put)
                .getHeader()
                .getRevision();
    }

    private static void put(OpenedMember member, Reply<PutResponse> reply) {
        member.keyValues().put(Caller.LOCAL, PutRequest.newBuilder().setKey(KEY).build(), reply);
    }

    /** Returns the revision at which the key was last written. */
    private long get(Machine machine, boolean serializable) {
        RangeRequest get = RangeRequest.newBuilder()
                .setKey(KEY)
                .setSerializable(serializable)
                .build();
        RangeResponse response =
                call(machine, (member, reply) -> member.keyValues().range(Caller.LOCAL, get, reply));
        return response.getKvs(0).getModRevision();
    }

    /** Returns the list to which the revisions of the key's events are added. */
    private List<Long> watch(Machine machine, long startRevision) throws Exception {
        List<Long> revisions = new ArrayList<>();
        WatchListener listener = new WatchListener() {
            @Override
            public boolean offer(long watchId, WatchEvents events) {
                events.events().forEach(event -> revisions.add(event.getKv().getModRevision()));
                return true;
            }

            @Override
            public void compacted(long watchId, long compactRevision) {
                throw new AssertionError("nothing was compacted");
            }
        };
        member(machine)
                .watches()
                .open(listener, () -> {})
                .create(new WatchSpec(0, KEY, ByteString.copyFromUtf8("pears"), startRevision, false, false, false));
        runUntilIdle();
        return revisions;
    }

    private <T> T call(Machine machine, BiConsumer<OpenedMember, Reply<T>> request) {
        Answer<T> answer = send(machine, request);
        runUntilIdle();
        assertThat(answer).as("the answer of %s%n%s", machine.name(), world).isCompleted();
        return answer.join();
    }

    private <T> Answer<T> send(Machine machine, BiConsumer<OpenedMember, Reply<T>> request) {
        Answer<T> answer = new Answer<>();
        request.accept(member(machine), answer);
        return answer;
    }

    private void runUntilIdle() {
        world.runUntil(world.scheduler()::idle, START_MILLIS, Violation.NOT_WHOLE_IN_TIME, "no event is left");
    }

    private void pass(long millis) {
        long end = world.scheduler().nowMillis() + millis;
        world.runUntil(() -> world.scheduler().nowMillis() >= end, millis, Violation.NOT_WHOLE_IN_TIME, "time passes");
    }

    private Machine leader() {
        return requireNonNull(world.leader());
    }

    private static OpenedMember member(Machine machine) {
        return requireNonNull(machine.member(), machine.name());
    }
}
