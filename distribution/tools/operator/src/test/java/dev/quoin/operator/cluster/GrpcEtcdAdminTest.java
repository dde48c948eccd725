package dev.quoin.operator.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.SystemEtcd;
import dev.quoin.operator.cluster.EtcdAdmin.Login;
import dev.quoin.operator.plan.Findings.Alarm;
import dev.quoin.operator.plan.MemberChecks.Limit;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The operator's calls against a real etcd. */
@Tag("ci")
final class GrpcEtcdAdminTest {
    private static final Login ROOT = new Login("root", "hunter2");

    @Test
    void logsInOnceAuthenticationIsOnAndSaysWhyItCannot(@TempDir Path data) throws IOException {
        SystemEtcd.assumeInstalled();
        try (Server etcd = SystemEtcd.start(data.resolve("data"))) {
            defragment(etcd, ROOT);
            readsUsageAndAlarms(etcd);
            etcd.post("/v3/auth/user/add", "{\"name\":\"root\",\"password\":\"hunter2\"}");
            etcd.post("/v3/auth/user/grant", "{\"user\":\"root\",\"role\":\"root\"}");
            etcd.post("/v3/auth/enable", "{}");

            defragment(etcd, ROOT);
            assertThatThrownBy(() -> defragment(etcd, null)).hasMessageContaining("set spec.clientAuthSecret");
            assertThatThrownBy(() -> defragment(etcd, new Login("root", "hunter3")))
                    .hasMessageContainingAll("cannot log in with spec.clientAuthSecret", "authentication failed")
                    .hasMessageNotContaining("hunter");
        }
    }

    private static void readsUsageAndAlarms(Server etcd) throws IOException {
        etcd.post("/v3/maintenance/alarm", "{\"action\":1,\"memberID\":\"18446744073709551615\",\"alarm\":1}");
        try (EtcdAdmin admin = GrpcEtcdAdmin.connect(Map.of("a", etcd.endpoint().toString()), null, null)) {
            EtcdAdmin.Survey survey = admin.survey(true);
            assertThat(survey.checks().get("a").failures()).isEmpty();
            assertThat(survey.checks().get("a").usage().get(Limit.QUOTA)).isStrictlyBetween(0.0, 0.01);
            assertThat(admin.hasV2Keys("a")).isFalse();
            Alarm alarm = new Alarm(-1, "NOSPACE");
            assertThat(survey.reports().get("a").alarms()).containsExactly(alarm);
            admin.disarm("a", alarm);
            assertThat(admin.survey(false).reports().get("a").alarms()).isEmpty();
        }
    }

    private static void defragment(Server etcd, @Nullable Login login) throws IOException {
        try (EtcdAdmin admin = GrpcEtcdAdmin.connect(Map.of("a", etcd.endpoint().toString()), null, login)) {
            EtcdAdmin.Survey survey = admin.survey(false);
            if (survey.errors().containsKey("a")) {
                throw new IOException(survey.errors().get("a"));
            }
            assertThat(survey.reports().values()).singleElement().matches(it -> it.linearizable() && it.term() > 0);
            admin.defragment("a");
        }
    }
}
