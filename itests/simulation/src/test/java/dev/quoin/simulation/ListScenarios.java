package dev.quoin.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quoin.api.server.Caller;
import dev.quoin.raft.RaftCores;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.PutResponse;
import dev.quoin.server.OpenedMember;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/** Copies with {@code --members} in a world without random faults. */
abstract class ListScenarios {
    static final Path FORCE = Path.of("/data/force-new-cluster");
    static final long MINUTE = 60_000;

    World world;
    Copies copies;

    void create(int size) {
        world = new World(1, new RaftCores(), unused -> Settings.plain(size, 1_000, "3.5"));
        copies = new Copies(world);
    }

    void start(int size, Map<String, Object> more) {
        create(size);
        Map<String, Object> flags = new HashMap<>(Copies.flags(copies.machines()));
        flags.putAll(more);
        copies.machines().forEach(machine -> machine.commission(flags, 0));
        copies.awaitAllVoting();
        assertThat(put("kept")).isCompleted();
    }

    Machine copy(int index) {
        return world.machines().get(index);
    }

    OpenedMember first() {
        return copy(0).member();
    }

    <T> Answer<T> call(Consumer<Answer<T>> request) {
        Answer<T> answer = new Answer<>();
        request.accept(answer);
        copies.await("the answer", answer::isDone);
        return answer;
    }

    Answer<PutResponse> put(String key) {
        return put(copy(0), key);
    }

    Answer<PutResponse> put(Machine machine, String key) {
        return call(reply -> machine.member()
                .keyValues()
                .put(
                        Caller.LOCAL,
                        PutRequest.newBuilder()
                                .setKey(ByteString.copyFromUtf8(key))
                                .build(),
                        reply));
    }

    void assertAllHaveTheData() throws IOException {
        copies.awaitAllVoting();
        for (Machine machine : copies.machines()) {
            assertThat(machine.member().holds("kept")).isTrue();
        }
    }

    void assertNothingIsWrittenForAMinute() {
        copies.pass(10_000);
        long applied = first().applied();
        copies.pass(MINUTE);
        assertThat(first().applied()).isEqualTo(applied);
    }
}
