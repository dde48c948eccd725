package dev.quoin.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemberProbeTest {
    @ParameterizedTest
    @CsvSource({
        "https://etcd-1:2379, https://etcd-1:2379/metrics",
        "http://[::1]:2379, http://[::1]:2379/metrics",
        "http://shop_etcd_1:2379, http://127.0.0.7:2379/metrics",
        "http://:2379, http://127.0.0.1:2379/metrics"
    })
    void reachesWhatGoDials(String advertised, String fetched) throws Exception {
        assertThat(MemberProbe.metricsUrl(advertised, host -> InetAddress.getByName("127.0.0.7")))
                .hasToString(fetched);
    }
}
