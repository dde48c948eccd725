package dev.quoin.compat.v2;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import dev.quoin.itests.support.Seeds;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The same requests and commands to the real etcd and to Quoin. Each test leaves both in the same state. */
@TestMethodOrder(MethodOrderer.MethodName.class)
@SuppressWarnings("NullAway.Init") // set before all tests
class V2ApiTest {

    private static Pair pair;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        pair = new Pair(directory, "--enable-v2");
    }

    @AfterAll
    static void stop() throws IOException {
        pair.close();
    }

    @Test
    void answersKeysAndMembersAsEtcd() throws IOException {
        List<String> script = Pair.script("keys.txt");
        assertThat(script).hasSizeGreaterThan(150);
        assertThat(pair.differences(script)).isEmpty();
    }

    @Test
    void controlsAccessAsEtcd() throws IOException {
        assertThat(pair.differences(Pair.script("auth.txt"))).isEmpty();
    }

    static Iterable<Long> seeds() {
        return Seeds.timed(4);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void answersRandomRequestsAsEtcd(long seed) throws IOException {
        assertThat(pair.differences(new RandomScript(seed).lines(150)))
                .as("-Dseed=%d", seed)
                .isEmpty();
    }

    @Test
    void keepsAHistoryOfAThousandEvents() throws IOException {
        List<String> script = new ArrayList<>(Collections.nCopies(1001, "PUT /v2/keys/history value=x"));
        script.addAll(List.of(
                "wait oldest /v2/keys/history?wait=true&waitIndex=$I-999",
                "next oldest",
                "GET /v2/keys/history?wait=true&waitIndex=$I-1000"));
        assertThat(pair.differences(script)).isEmpty();
        assertThat(pair.quoin
                        .client
                        .send("GET", "/v2/keys/history?wait=true&waitIndex=1", "")
                        .body())
                .contains("\"errorCode\":401");
    }

    @Test
    void sendsLargeValuesAndListingsAsEtcd() throws IOException {
        List<String> script = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            script.add("PUT /v2/keys/large/" + i + "/key value=" + "%C3%A4x".repeat(i * 30_000));
        }
        script.addAll(List.of("GET /v2/keys/large?recursive=true&sorted=true", "DELETE /v2/keys/large?recursive=true"));
        assertThat(pair.differences(script)).isEmpty();
    }

    @Test
    void reportsStatisticsAndMetricsAsEtcd() throws IOException {
        assertThat(pair.differences(List.of("PUT /v2/keys/counted value=1", "PUT /v2/keys/counted?prevValue=2")))
                .isEmpty();
        List<JsonObject> stores = new ArrayList<>();
        for (Pair.Side side : List.of(pair.etcd, pair.quoin)) {
            JsonObject store = side.client.get("/v2/stats/store").json();
            // etcd also counts its own reads of users and members.
            List.of("getsSuccess", "getsFail", "watchers", "createFail").forEach(store::remove);
            stores.add(store);
            assertThat(side.client.get("/v2/stats/self").body())
                    .matches(
                            "\\{\"name\":\"\\w+\",\"id\":\"(\\w+)\",\"state\":\"StateLeader\",\"startTime\":\"[^\"]+\","
                                    + "\"leaderInfo\":\\{\"leader\":\"\\1\",\"uptime\":\"[\\d.hms]+\",\"startTime\":\"[^\"]+\"},"
                                    + "\"recvAppendRequestCnt\":0,\"sendAppendRequestCnt\":0}");
            assertThat(side.client.get("/metrics").body())
                    .contains(
                            "etcd_http_received_total{method=\"PUT\"} ",
                            "etcd_http_failed_total{code=\"412\",method=\"PUT\"} ",
                            "etcd_http_successful_duration_seconds_bucket{method=\"PUT\",le=\"2.048\"} ",
                            "etcd_debugging_store_writes_total{action=\"compareAndSwap\"} ",
                            "etcd_debugging_store_watch_requests_total ",
                            "etcd_debugging_store_watchers ");
        }
        assertThat(stores.get(1)).isEqualTo(stores.get(0));
    }

    @Test
    void runsEtcdctlsKeyCommands() throws Exception {
        assertThat(both("set /ctl/a one")).isEqualTo("0 one\n");
        for (String command : List.of(
                "get /ctl/a",
                "-o extended get --quorum /ctl/a",
                "-o json get /ctl/a",
                "get /ctl",
                "get /ctl/missing",
                "set --swap-with-value=wrong /ctl/a two",
                "set --swap-with-value=one --ttl=1000 /ctl/a two",
                "update /ctl/a three",
                "mk /ctl/a again",
                "mk /ctl/b new",
                "mk --in-order /ctl/queue job",
                "mkdir /ctl/dir",
                "setdir /ctl/other",
                "updatedir --ttl=1000 /ctl/dir",
                "ls --sort --recursive -p /ctl",
                "rmdir /ctl/queue",
                "rmdir /ctl/dir",
                "rm --with-value=wrong /ctl/b",
                "rm /ctl/b",
                "cluster-health",
                "member list")) {
            both(command);
        }
        long index = pair.quoin.client.get("/v2/keys/ctl").index();
        assertThat(both("watch --recursive --after-index=" + (index - 1) + " /ctl"))
                .startsWith("0 [delete] /ctl/b");
        Process exec = new V2Etcdctl(pair.quoin.server.endpoint())
                .start("exec-watch --recursive --after-index " + (index - 1) + " -- printenv ETCD_WATCH_KEY /ctl");
        try {
            BufferedReader printed = exec.inputReader(StandardCharsets.UTF_8);
            Awaitility.await().atMost(Duration.ofMinutes(1)).until(printed::ready);
            assertThat(printed.readLine()).isEqualTo("/ctl/b");
        } finally {
            exec.destroyForcibly();
        }
        both("rm --recursive /ctl");
    }

    @Test
    @Tag("long")
    void runsEtcdctlsSixStepsOfAccessControl() throws Exception {
        String root = "--username=root:123 ";
        assertThat(both("user add root:123")).isEqualTo("0 User root created\n");
        assertThat(both("auth enable")).isEqualTo("0 Authentication Enabled\n");
        assertThat(both(root + "user add dev:pw")).isEqualTo("0 User dev created\n");
        assertThat(both(root + "role add team")).isEqualTo("0 Role team created\n");
        assertThat(both(root + "role grant --readwrite --path=/team/* team")).isEqualTo("0 Role team updated\n");
        assertThat(both(root + "user grant --roles=team dev")).isEqualTo("0 User dev updated\n");

        assertThat(both("--username=dev:pw set /team/key value")).isEqualTo("0 value\n");
        assertThat(both("--username=dev:pw set /other value"))
                .contains("110: The request requires user authentication");
        assertThat(both("user list")).contains("Insufficient credentials");
        for (String command : List.of(
                "user list",
                "user get dev",
                "role list",
                "role get team",
                "role revoke --write --path=/team/* team",
                "user revoke --roles=team dev",
                "user remove dev",
                "role remove team",
                "role remove guest",
                "auth disable",
                "user remove root")) {
            assertThat(both(root + command)).startsWith("0 ");
        }
    }

    /** Runs a command against both; its result, which must be the same. */
    private static String both(String command) throws Exception {
        String expected = pair.etcd.normal(new V2Etcdctl(pair.etcd.server.endpoint()).run(command), true);
        String actual = pair.quoin.normal(new V2Etcdctl(pair.quoin.server.endpoint()).run(command), true);
        assertThat(actual).as(command).isEqualTo(expected);
        return actual;
    }
}
