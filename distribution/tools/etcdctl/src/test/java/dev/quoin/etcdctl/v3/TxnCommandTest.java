package dev.quoin.etcdctl.v3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.quoin.etcdctl.cli.Exit;
import dev.quoin.etcdctl.cli.GoText;
import dev.quoin.etcdctl.cli.Utf8;
import dev.quoin.itests.support.Fuzz;
import dev.quoin.itests.support.Seeded;
import dev.quoin.rpc.etcdserverpb.Compare;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class TxnCommandTest {
    private static final List<String> LINES = List.of(
            "value(\"k\\x00\\u00e9\\U0001F600\\101\") = \"v\\n\"",
            "mod(\"k\") > \"12\"",
            "lease(\"k\") != \"1f\"",
            "put k \"a b\" --lease=1f --prev-kv",
            "get 'a b' z --limit 3 --rev=2 --order=ASCEND --sort-by=KEY --consistency=s",
            "del --prefix k");

    @Seeded
    void anyBytesSurviveQuoting(long seed) {
        Random random = new Random(seed);
        for (int round = 0; round < 20; round++) {
            ByteString key = ByteString.copyFromUtf8("k").concat(ByteString.copyFrom(Fuzz.bytes(random, 12)));
            ByteString value = ByteString.copyFrom(Fuzz.bytes(random, 12));
            Compare compare = TxnCommand.compare("value(" + quote(key) + ") = " + quote(value));
            assertThat(List.of(compare.getKey(), compare.getValue())).containsExactly(key, value);
            PutRequest put = TxnCommand.request("put -- " + quote(key) + " " + quote(value))
                    .getRequestPut();
            assertThat(List.of(put.getKey(), put.getValue())).containsExactly(key, value);
        }
    }

    @Seeded
    void aDamagedLineIsReadOrNamed(long seed) {
        Random random = new Random(seed);
        for (int round = 0; round < 120; round++) {
            int sample = round % LINES.size();
            byte[] valid = LINES.get(sample).getBytes(UTF_8);
            String line = Utf8.text(ByteString.copyFrom(Fuzz.mutate(random, valid)));
            try {
                assertThat((sample < 3 ? TxnCommand.compare(line) : TxnCommand.request(line)).isInitialized())
                        .isTrue();
            } catch (Exit e) {
                assertThat(e.code())
                        .as("%s", line)
                        .isIn(Exit.INVALID_INPUT, Exit.BAD_ARGUMENTS, Exit.BAD_FEATURE, Exit.ERROR);
                assertThat(e.reason()).isNotBlank();
            }
        }
    }

    @Test
    @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void readsLongLinesInLinearTimeWithoutOverflowingTheStack() {
        String escapes = "\"" + "\\\" ".repeat(300_000);
        assertThat(TxnCommand.request("put k " + escapes + "\"")
                        .getRequestPut()
                        .getValue()
                        .size())
                .isEqualTo(600_000);
        assertThat(TxnCommand.request("put k " + escapes).hasRequestPut()).isTrue();
        assertThatThrownBy(() -> TxnCommand.compare("value(" + escapes)).isInstanceOf(Exit.class);
    }

    private static String quote(ByteString bytes) {
        return GoText.quote(Utf8.text(bytes));
    }
}
