package dev.quoin.server.apply;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.EntryType;
import dev.quoin.api.v2store.V2Store;
import dev.quoin.env.fixture.ManualClock;
import dev.quoin.rpc.etcdserverpb.Request;
import dev.quoin.v2store.ReplicatedTrees;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DirectoryUpdatesTest {
    private static final long EXPIRATION = 4_000_000_000_000_000_000L;

    @ParameterizedTest
    @CsvSource({"3.4.0, 0, true", "3.5.0, 0, false", "3.5.0, 3, true", "3.5.0, 2, false"})
    void countsBefore35AndWhereAnEarlierReleaseAppliedIt(String version, long appliedUntil, boolean counts)
            throws Exception {
        V2Store tree = new ReplicatedTrees(new ManualClock()).create();
        V2Operations.replay(
                tree,
                List.of(
                        put(1, Request.newBuilder().setPath("/0/version").setVal(version)),
                        put(2, Request.newBuilder().setPath("/1/shelf").setDir(true)),
                        put(
                                3,
                                Request.newBuilder()
                                        .setPath("/1/shelf")
                                        .setPrevExist(true)
                                        .setExpiration(EXPIRATION))),
                appliedUntil);
        assertThat(tree.hasExpiring()).isEqualTo(counts);
    }

    private static Entry put(long index, Request.Builder request) {
        return new Entry(
                EntryType.NORMAL,
                1,
                index,
                request.setID(index).setMethod("PUT").build().toByteArray());
    }
}
