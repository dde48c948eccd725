package dev.quoin.itests.operations;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.Output;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Tools;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Requests through the JSON gateway while a request filter, or the API behind the gateway, is away. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class FilterUpdateTest {
    private static final String FORBIDDEN = "forbidden/key";
    private static final String ONE_HELD = "\nquoin_filter_held_requests 1\n";

    private Path directory;
    private Server member;

    @BeforeAll
    void start(@TempDir Path shared) throws IOException {
        directory = shared;
        member = Members.alone(directory.resolve("data"), "--required-filters=limits")
                .embedded()
                .startReady();
    }

    @AfterAll
    void stop() {
        member.close();
    }

    @BeforeEach
    void installGuard() throws IOException {
        member.quoin("bundle", "install", GuardBundle.filter(directory).toString());
    }

    @AfterEach
    void uninstallGuard() throws IOException {
        member.quoin("bundle", "uninstall", GuardBundle.NAME);
        assertThat(put("allowed").join()).startsWith("200 ");
    }

    @Test
    @Tag("smoke")
    void noPutPassesWhileItOrItsDependencyIsUpdatedOrAnUpdateFails() throws Exception {
        List<String> answers = new ArrayList<>();
        answers.addAll(putsDuring(FORBIDDEN, 0, "bundle", "update", GuardBundle.NAME));
        answers.addAll(putsDuring(FORBIDDEN, 0, "bundle", "update", "metrics"));
        String broken = GuardBundle.broken(directory).toString();
        answers.addAll(putsDuring(FORBIDDEN, 1, "bundle", "update", GuardBundle.NAME, broken));

        assertThat(answers).allMatch(answer -> answer.contains(GuardBundle.REFUSAL));
        assertThat(member.quoin("status"))
                .containsPattern("filter +com.example.guard .guard.: active; [1-9]\\d* calls, [1-9]\\d* refusals")
                .containsPattern("filter +dev.quoin.limits .*: idle, required");
        assertThat(member.page("/metrics"))
                .containsPattern("quoin_filter_refusals_total.bundle=\"com.example.guard\",filter=\"guard\". [1-9]");
    }

    @Test
    void theRequestsThatWaitedForTheMemberWaitForAFilterThatStartsAfterIt() throws Exception {
        assertThat(putsDuring(FORBIDDEN, 0, "bundle", "update", "server"))
                .allMatch(answer -> answer.contains(GuardBundle.REFUSAL) || answer.startsWith("503 "))
                .last()
                .asString()
                .contains(GuardBundle.REFUSAL);
    }

    @Test
    void aFilterWithoutItsDependencyHoldsWhatItWouldSeeEvenIfItsBundleIsStopped() throws Exception {
        member.quoin("bundle", "stop", "metrics");
        CompletableFuture<String> held = put("forbidden/later");
        try {
            member.awaitAnswer("/readyz", "[-]request_filters failed: the request filter guard of com.example.guard");
            assertThat(member.tryQuoin("status").status()).isEqualTo(1);
            assertThat(post("range", "forbidden/later").join())
                    .startsWith("200 ")
                    .doesNotContain("kvs");
            assertThat(held).isNotDone();

            assertThat(member.quoin("bundle", "stop", GuardBundle.NAME)).contains("requests wait for its filter");
            member.awaitAnswer("/readyz", "its bundle is stopped or unresolved");
            assertThat(held).isNotDone();
        } finally {
            member.quoin("bundle", "start", "metrics");
        }
        member.quoin("bundle", "start", GuardBundle.NAME);
        assertThat(held.join()).contains(GuardBundle.REFUSAL);
        member.awaitReady();
    }

    @Test
    void aRequiredFilterCanBeStoppedAndIsThenAwaited() throws Exception {
        assertThat(member.quoin("bundle", "stop", "limits")).contains("--required-filters names it");
        CompletableFuture<String> held = put("allowed");
        try {
            member.awaitAnswer("/metrics", ONE_HELD);
            member.awaitAnswer("/readyz", "--required-filters names it");
            assertThat(post("deleterange", "absent").join()).startsWith("200 ");
            assertThat(held).isNotDone();
        } finally {
            member.quoin("bundle", "start", "limits");
        }
        assertThat(held.join()).startsWith("200 ");
        member.awaitReady();
    }

    @Test
    void theStackTraceOfItsExceptionIsInTheLogAndNotInTheAnswer() throws Exception {
        assertThat(put("defect").join())
                .contains("failed; see the member's log")
                .doesNotContain("has a defect");
        assertThat(member.log()).contains("the guard has a defect", "GuardFilter.check(GuardFilter.java:");
    }

    @Test
    void theClusterStatusShowsTheBundleAndItsFilter() throws Exception {
        Await.until(
                "the hash of the jar",
                () -> Tools.quoin("cluster", "status", "--endpoints", member.endpoint())
                        .text()
                        .matches("(?s).*bundles +com.example.guard +1.0.0 added [0-9a-f]{12}\n.*guard. +active\n.*"));
    }

    @Test
    void anInstallNamesAComponentThatTheManifestOmits() throws Exception {
        Path jar = ThirdParty.pack(
                directory,
                "com.example.omitted",
                "1.0.0",
                Map.of(),
                Map.of("part.xml", "<scr:component xmlns:scr='http://www.osgi.org/xmlns/scr/v1.4.0'/>"));
        assertThat(member.quoin("bundle", "install", jar.toString()))
                .contains("part.xml", "no Service-Component header");
        member.quoin("bundle", "uninstall", "com.example.omitted");
    }

    @Test
    void theGatewayWaitsWhileV3IsUpdated() throws Exception {
        List<String> answers = putsDuring("allowed", 0, "bundle", "update", "v3");

        assertThat(answers)
                .filteredOn(answer -> !answer.startsWith("200 "))
                .as("at most the call that was under way fails")
                .hasSizeLessThan(2);
    }

    /** The answers to one client that puts a key until a command has ended with the given status, and once more. */
    private List<String> putsDuring(String key, int status, String... command) throws Exception {
        FutureTask<Output> running = new FutureTask<>(() -> member.tryQuoin(command));
        new Thread(running).start();
        List<String> answers = new ArrayList<>();
        while (!running.isDone()) {
            answers.add(put(key).join());
        }
        assertThat(running.get().status()).as(running.get().text()).isEqualTo(status);
        answers.add(put(key).join());
        return answers;
    }

    private CompletableFuture<String> put(String key) {
        return post("put", key);
    }

    /** Status and body. */
    private CompletableFuture<String> post(String method, String key) {
        String body = "{\"key\":\"" + Base64.getEncoder().encodeToString(key.getBytes(UTF_8)) + "\"}";
        return Http.CLIENT
                .sendAsync(
                        Http.request("POST", member.endpoint() + "/v3/kv/" + method, body),
                        HttpResponse.BodyHandlers.ofString())
                .thenApply(response -> response.statusCode() + " " + response.body());
    }
}
