package dev.quoin.server.apply;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.EntryType;
import dev.quoin.api.v2store.V2Store;
import dev.quoin.env.fixture.CrashableDisk;
import dev.quoin.env.fixture.ManualClock;
import dev.quoin.rpc.etcdserverpb.Request;
import dev.quoin.server.config.DataDirectory;
import dev.quoin.server.config.MemberState;
import dev.quoin.server.config.StateFile;
import dev.quoin.server.migration.Migrations;
import dev.quoin.v2store.ReplicatedTrees;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DirectoryUpdatesTest {
    private static final long EXPIRATION = 4_000_000_000_000_000_000L;

    @ParameterizedTest
    @CsvSource({"3.4.0, 0, true", "3.4.0, 3, true", "3.5.0, 0, false", "3.5.0, 3, true", "3.5.0, 2, false"})
    void countsBefore35AndWhereAnEarlierReleaseAppliedIt(String version, long appliedUntil, boolean counts)
            throws Exception {
        V2Store tree = new ReplicatedTrees(new ManualClock()).create();
        CrashableDisk disk = new CrashableDisk();
        DataDirectory directory = DataDirectory.of(Path.of("/a"), "");
        disk.createDirectories(directory.snap());
        StateFile state = new StateFile(directory, disk);
        state.update(before -> new MemberState(appliedUntil, 0, before.lostEntries(), "", false));
        new Migrations(directory, disk, state)
                .replay(
                        tree,
                        List.of(
                                put(
                                        1,
                                        Request.newBuilder()
                                                .setPath("/0/version")
                                                .setVal(version)),
                                put(2, Request.newBuilder().setPath("/1/shelf").setDir(true)),
                                put(
                                        3,
                                        Request.newBuilder()
                                                .setPath("/1/shelf")
                                                .setPrevExist(true)
                                                .setExpiration(EXPIRATION))));
        assertThat(tree.hasExpiring()).isEqualTo(counts);
        assertThat(tree.index()).isEqualTo(counts ? 2 : 1);
    }

    private static Entry put(long index, Request.Builder request) {
        return new Entry(
                EntryType.NORMAL,
                1,
                index,
                request.setID(index).setMethod("PUT").build().toByteArray());
    }
}
