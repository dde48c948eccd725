package dev.quoin.limits;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quoin.rpc.mvccpb.KeyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StoredLimitsTest {
    private final List<String> ignored = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "7",
                "{",
                "[]",
                "{\"key\":1}",
                "{\"keys\":-1}",
                "{\"keys\":1.5}",
                "{\"keys\":null}",
                "{\"keys\":99999999999999999999}"
            })
    void namesAnInvalidLimitAndKeepsTheOthers(String value) {
        StoredLimits limits = StoredLimits.of(
                List.of(limit("prefixes//a/", value), limit("users/alice", "{\"watchers\":3}")), ignored::add);

        assertThat(limits).isEqualTo(new StoredLimits(Map.of(), Map.of("alice", new StoredLimits.OfUser(0, 3)), null));
        assertThat(ignored).singleElement().asString().contains("prefixes//a/");
    }

    @Test
    void theDefaultFillsInWhatAUserLacksAndSparesRoot() {
        StoredLimits limits = StoredLimits.of(
                List.of(
                        limit("default", "{\"requestsPerSecond\":10,\"watchers\":5}"),
                        limit("users/alice", "{\"watchers\":0}")),
                ignored::add);

        assertThat(limits.of("alice", false)).isEqualTo(new StoredLimits.OfUser(10, 0));
        assertThat(limits.of("bob", false)).isEqualTo(new StoredLimits.OfUser(10, 5));
        assertThat(limits.of("admin", true)).isNull();
        assertThat(limits.of("", true)).isNull();
        assertThat(ignored).isEmpty();
    }

    @Test
    void aLeasedKeyIsNoLimit() {
        KeyValue leased =
                limit("prefixes//a/", "{\"keys\":1}").toBuilder().setLease(7).build();
        assertThat(StoredLimits.of(List.of(StoredLimits.shortened(leased)), ignored::add))
                .isEqualTo(StoredLimits.NONE);
        assertThat(ignored).singleElement().asString().contains("has a lease");
    }

    @Test
    void takesNoMoreThanTheMaximum() {
        List<KeyValue> stored = IntStream.rangeClosed(0, StoredLimits.COUNT_MAX)
                .mapToObj(i -> limit("prefixes/" + i, "{\"keys\":1}"))
                .toList();

        assertThat(StoredLimits.of(stored, ignored::add).prefixes()).hasSize(StoredLimits.COUNT_MAX);
        assertThat(ignored).hasSize(1);
    }

    private static KeyValue limit(String name, String value) {
        return KeyValue.newBuilder()
                .setKey(StoredLimits.KEYS.concat(ByteString.copyFromUtf8(name)))
                .setValue(ByteString.copyFromUtf8(value))
                .build();
    }
}
