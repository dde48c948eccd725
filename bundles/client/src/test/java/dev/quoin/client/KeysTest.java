package dev.quoin.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class KeysTest {
    /** An end that is too large would make the deletion of a prefix take other keys with it. */
    @ParameterizedTest
    @CsvSource({"61, 62", "612f, 6130", "617f, 6180", "61ffff, 62", "ffff, 00", "'', 00"})
    void aPrefixEndsAtTheFirstKeyThatLacksIt(String prefix, String end) {
        assertThat(Keys.prefixEnd(ByteString.fromHex(prefix))).isEqualTo(ByteString.fromHex(end));
    }

    @ParameterizedTest
    @CsvSource({"612f, 612f", "'', 00"})
    void onlyTheEmptyPrefixStartsAtTheLowestKey(String prefix, String start) {
        assertThat(Keys.rangeOfPrefix(ByteString.fromHex(prefix)).getKey()).isEqualTo(ByteString.fromHex(start));
        assertThat(Keys.watchOfPrefix(ByteString.fromHex(prefix)).getKey()).isEqualTo(ByteString.fromHex(start));
    }
}
