package dev.quoin.gocompat.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.util.NetUtil;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Netty is the oracle. */
final class IpAddressesTest {
    @Test
    void formatsAndParsesEveryPatternOfZeros() {
        for (int length : new int[] {4, 16}) {
            for (int pattern = 0; pattern < 1 << (length / 2); pattern++) {
                byte[] address = new byte[length];
                for (int group = 0; group < length / 2; group++) {
                    address[2 * group] = (byte) (((pattern >> group) & 1) * 0xa0);
                }
                String text = IpAddresses.format(address);
                assertThat(text).isEqualTo(NetUtil.bytesToIpAddress(address));
                assertThat(IpAddresses.parse(text)).isEqualTo(address);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "localhost", "cafe", "1.2.3", "1.2.3.256", "1.2.3.4.", "[::1]", "fe80::1%eth9", "1:2", ":::"
            })
    void tellsAddressesFromOtherText(String text) {
        assertThat(IpAddresses.parse(text)).isEqualTo(NetUtil.createByteArrayFromIpAddressString(text));
    }
}
