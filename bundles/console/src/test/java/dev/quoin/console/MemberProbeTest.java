package dev.quoin.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.Map;
import org.junit.jupiter.api.Test;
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
        assertThat(MemberCalls.url(advertised, "/metrics", host -> InetAddress.getByName("127.0.0.7")))
                .hasToString(fetched);
    }

    @Test
    void readsTheVersionAndLeavesOutWhatIsNoNumber() {
        String page = """
                # HELP etcd_server_version Which version {is} running.
                etcd_server_id{server_id="ab"} 1
                etcd_server_version{server_version="3.5.33"} 1
                etcd_server_quota_backend_bytes 2.147483648e+09
                etcd_mvcc_db_total_size_in_bytes NaN
                quoin_archive_lag_seconds soon
                quoin_archive_readers{
                """;
        assertThat(MemberProbe.figures("ab", page)).isEqualTo(Map.of("version", "3.5.33", "quota", 2147483648.0));
        assertThat(MemberProbe.figures("cd", page)).containsOnlyKeys("error");
    }
}
