package dev.quoin.operator.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.itests.support.http.LoopbackServer;
import dev.quoin.operator.plan.MemberChecks;
import dev.quoin.operator.plan.MemberChecks.Limit;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Reading the answers of {@code /readyz} and {@code /metrics}. */
final class MemberHttpTest {
    private static MemberChecks ask(int readyStatus, String ready, int metricsStatus, String metrics)
            throws IOException {
        try (LoopbackServer member = new LoopbackServer() {
            @Override
            protected void handle(LoopbackServer.Request request) throws IOException {
                boolean readyz = request.path.equals("/readyz");
                request.reply(readyz ? readyStatus : metricsStatus, readyz ? ready : metrics);
            }
        }) {
            return new MemberHttp(member.url(), null).checks(true);
        }
    }

    @Test
    void readsFailedChecksAndUsage() throws IOException {
        MemberChecks checks = ask(503, "[+]bundles ok\n[-]request_filters failed: x is missing\n", 200, """
                quoin_key_index_bytes 3.0E7
                quoin_key_index_limit_bytes 2e+07
                quoin_server_disk_nearly_full 1
                quoin_v2_top_level_keys 2
                quoin_deployment_active 1
                etcd_mvcc_db_total_size_in_bytes 4096
                etcd_server_quota_backend_bytes -1
                """);
        assertThat(checks.failures()).isEqualTo(Map.of("request_filters", "x is missing"));
        assertThat(checks.contents()).containsExactly(MemberChecks.Content.values());
        assertThat(checks.usage()).isEqualTo(Map.of(Limit.HEAP, 1.5, Limit.DISK, 1.0, Limit.QUOTA, 0.0));
    }

    private static boolean hasV2Keys(int status, String body) throws IOException {
        try (LoopbackServer member = new LoopbackServer() {
            @Override
            protected void handle(LoopbackServer.Request request) throws IOException {
                request.reply(status, body);
            }
        }) {
            return new MemberHttp(member.url(), null).hasV2Keys();
        }
    }

    @Test
    void aRefusedListingOfV2KeysIsNoEmptyOne() throws IOException {
        assertThat(hasV2Keys(200, "{\"node\":{\"dir\":true,\"nodes\":[{\"key\":\"/a\"}]}}"))
                .isTrue();
        assertThat(hasV2Keys(200, "{\"node\":{\"dir\":true}}")).isFalse();
        assertThat(hasV2Keys(404, "404 page not found")).isFalse();
        assertThat(hasV2Keys(401, "{\"errorCode\":110}")).isTrue();
        assertThatThrownBy(() -> hasV2Keys(500, "")).isInstanceOf(IOException.class);
    }

    @Test
    void aMissingPathPassesButAnErrorDoesNot() throws IOException {
        assertThat(ask(404, "", 404, "").failures()).isEmpty();
        assertThatThrownBy(() -> ask(503, "", 200, "")).isInstanceOf(IOException.class);
        assertThatThrownBy(() -> ask(200, "ok", 429, "")).isInstanceOf(IOException.class);
    }
}
