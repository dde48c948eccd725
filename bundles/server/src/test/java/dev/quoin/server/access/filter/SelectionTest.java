package dev.quoin.server.access.filter;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.filter.RequestFilter;
import dev.quoin.rpc.etcdserverpb.DeleteRangeRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class SelectionTest {
    @Test
    void aFilterMissesADeletionOnlyIfItAsksToAndNeverAPut() {
        var put = new ClientRequest("Put", PutRequest.getDefaultInstance(), "alice", false, 0);
        var delete = new ClientRequest("DeleteRange", DeleteRangeRequest.getDefaultInstance(), "alice", false, 0);
        Selection skipping = Selection.of(Map.of(RequestFilter.SKIP_ESSENTIAL, true));
        assertThat(Selection.ALL.includes(delete)).isTrue();
        assertThat(skipping.includes(delete)).isFalse();
        assertThat(skipping.includes(put)).isTrue();
    }
}
