package dev.quoin.limits;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import dev.quoin.api.filter.FilteredRequest;
import dev.quoin.api.metrics.Meters;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LimitsFilterTest {
    private static final ByteString PREFIX = ByteString.copyFromUtf8("/a/");
    private static final String NEW = "request_put { key: '/a/new' value: 'v' }";

    /** The prefix holds one key, of 10 bytes. */
    private final LimitsFilter filter = new LimitsFilter(
            key -> key.toStringUtf8().equals("/a/old") ? new Size(1, 10) : Size.ZERO,
            new Refusals(Meters.NONE),
            () -> 0);

    record Request(Message message, String user, int watchers, List<PutRequest> puts) implements FilteredRequest {
        @Override
        public String method() {
            return "any";
        }

        @Override
        public boolean isRoot() {
            return false;
        }
    }

    @Test
    void aPrefixAboveItsLimitTakesWhatDoesNotGrow() throws Exception {
        limitPrefix(1, 5);

        txn("success { request_put { key: '/a/old' value: '1234' } }");
        txn("success { request_put { key: '/a/old' ignore_value: true } }");
        txn("success { request_put { key: '/b/new' value: 'elsewhere' } }");
        assertThatThrownBy(() -> txn("success { request_put { key: '/a/old' value: '12345' } }"))
                .hasMessage("etcdserver: limit exceeded: prefix \"/a/\" is limited to 5 bytes");
        assertThatThrownBy(() -> txn("success { " + NEW + " }")).hasMessageEndingWith("1 keys");
    }

    @Test
    void nestedPutsAddUpAndBranchesDoNot() throws Exception {
        limitPrefix(2, 0);

        txn("success { " + NEW + " } failure { " + NEW + " }");
        assertThatThrownBy(() -> txn(
                        "failure { " + NEW + " } failure { request_txn { failure { request_put { key: '/a/2' } } } }"))
                .hasMessageEndingWith("2 keys");
    }

    private void limitPrefix(long keys, long bytes) {
        filter.enforce(
                new StoredLimits(Map.of(PREFIX, new Size(keys, bytes)), Map.of(), null),
                prefix -> () -> new Size(1, 10));
    }

    private void txn(String text) throws Exception {
        filter.check(
                new Request(TextFormat.parse(text, TxnRequest.class), "", 0, List.of(PutRequest.getDefaultInstance())));
    }
}
