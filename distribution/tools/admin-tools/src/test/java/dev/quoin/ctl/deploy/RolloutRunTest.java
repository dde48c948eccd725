package dev.quoin.ctl.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.ctl.quoin.Quoin;
import dev.quoin.deploy.format.Artifact;
import dev.quoin.deploy.format.ClusterReport;
import dev.quoin.deploy.format.Content;
import dev.quoin.deploy.format.DeployException;
import dev.quoin.deploy.format.DeployMethods;
import dev.quoin.deploy.format.Deployment;
import dev.quoin.deploy.format.Inspection;
import dev.quoin.deploy.format.Json;
import dev.quoin.deploy.format.Outcome;
import dev.quoin.deploy.format.Peer;
import dev.quoin.deploy.format.Progress;
import dev.quoin.deploy.format.Sha256;
import dev.quoin.deploy.format.SignedDeployment;
import dev.quoin.deploy.format.SigningKeys;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCalls;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What {@code apply} and {@code rollback} conclude from the members' reports. The members refuse every offer. */
@Timeout(120)
final class RolloutRunTest {
    private static final String OFFERED = "the deployment was offered";
    private static final Content CURRENT = new Content(List.of(), Map.of(), List.of(), "mvstore");

    private static final Content GUARDED = new Content(
            List.of(new Artifact("guard", "1.0.0", Sha256.of("guard"), 1, List.of())), Map.of(), List.of("guard"), "");

    private final List<Server> servers = new ArrayList<>();
    private final Path directory;
    private SignedDeployment signed;
    private volatile Deployment offered = Deployment.NONE;
    private volatile Status offerStatus = Status.FAILED_PRECONDITION;

    RolloutRunTest(@TempDir Path directory) throws DeployException {
        this.directory = directory;
        assertThat(run("keygen")).startsWith("0 ");
        deploy(CURRENT);
    }

    private void deploy(Content content) throws DeployException {
        signed = SignedDeployment.sign(
                Json.write(new Deployment(
                        Deployment.FORMAT,
                        Deployment.Purpose.APPLY,
                        "c",
                        1,
                        content,
                        Content.EMPTY,
                        "xodus",
                        List.of("m"))),
                SigningKeys.privateKey(directory.resolve("deploy.key")));
    }

    @AfterEach
    void stop() {
        servers.forEach(Server::shutdownNow);
    }

    @Test
    void aFileForAnotherClusterIsRefused() throws IOException {
        String member = member(report(Outcome.COMPLETE, List.of()));

        assertThat(apply("cluster: staging", member))
                .startsWith("1 ")
                .contains("staging")
                .doesNotContain(OFFERED);
        assertThat(apply("cluster: c", member)).contains(OFFERED);
    }

    @ParameterizedTest
    @EnumSource(names = {"DOWN", "UNMANAGED"})
    void aMemberThatCannotTakePartStopsOnlyAnApplyWithoutAllowPartial(Peer.Contact contact) throws IOException {
        String member = member(report(Outcome.COMPLETE, List.of(), new Peer("x", "x", false, contact, Progress.NONE)));

        assertThat(apply("engine: memory", member))
                .startsWith("1 ")
                .contains("--allow-partial")
                .doesNotContain(OFFERED);
        assertThat(apply("engine: memory", member, "--allow-partial")).contains(OFFERED);
        assertThat(run("rollback", "--endpoints=" + member)).contains(OFFERED);
    }

    @Test
    void aRollbackAfterAFailureNeedsSkipFailed() throws IOException {
        assertThat(run("rollback", "--endpoints=" + member(report(Outcome.FAILED, List.of()))))
                .startsWith("1 ")
                .contains("--skip-failed");
    }

    @Test
    void theSameFileFollowsARolloutUntilTheTimeout() throws IOException {
        assertThat(apply("engine: mvstore", member(report(Outcome.ROLLING, List.of())), "--timeout=1ms"))
                .startsWith("1 ")
                .contains("no progress", "the rollout continues");
    }

    @Test
    void followsARolloutOnAnotherMemberWhenItsEndpointFails() throws IOException {
        ClusterReport rolling = report(Outcome.ROLLING, List.of(member(report(Outcome.COMPLETE, List.of()))));

        assertThat(apply("engine: mvstore", member(rolling, 1), "--timeout=1m"))
                .startsWith("0 ")
                .contains("runs on 1 of 1 members");
    }

    @Test
    void aFailureAfterAnAnswerIsNotBlamedOnTheEndpoints() throws IOException {
        offerStatus = Status.UNAVAILABLE;

        assertThat(apply("engine: memory", member(report(Outcome.COMPLETE, List.of()))))
                .startsWith("1 ")
                .contains(OFFERED, "see the members' logs")
                .doesNotContain("check --endpoints");
    }

    @Test
    void onlyAPersonIsAskedBeforeAFilterOrABundleIsDropped() throws Exception {
        String question = "[y/N]";
        assertThat(applyAtATerminal("", member(report(Outcome.COMPLETE, List.of()))))
                .contains(OFFERED)
                .doesNotContain(question);

        deploy(GUARDED);
        String member = member(report(Outcome.COMPLETE, List.of()));
        for (String answer : List.of("", "\n", "no\n")) {
            assertThat(applyAtATerminal(answer, member))
                    .startsWith("1 ")
                    .contains("required filter  guard", "bundle           guard 1.0.0", question, "nothing was changed")
                    .doesNotContain(OFFERED);
        }
        assertThat(applyAtATerminal("y\n", member)).contains(question, OFFERED);
        assertThat(List.of(
                        apply("engine: memory", member),
                        applyAtATerminal("", member, "--yes"),
                        applyAtATerminal("", member, "--dry-run")))
                .allSatisfy(output -> assertThat(output).contains(OFFERED).doesNotContain(question));
    }

    @Test
    void aRestoredDeploymentThatNoMemberCanVerifyIsNeverSignedAsTheWayBack() throws Exception {
        deploy(GUARDED);
        signed = new SignedDeployment(signed.document(), "by another key");
        ClusterReport restored = new ClusterReport(
                "c",
                signed,
                Outcome.COMPLETE,
                "",
                "the key is ignored",
                List.of(new Peer("m", "m", false, Peer.Contact.FOLLOWS, Progress.NONE)),
                report(Outcome.COMPLETE, List.of()).inspections(),
                ClusterReport.Verified.NO,
                List.of());

        assertThat(run("rollback", "--endpoints=" + member(restored))).contains("cannot be verified");
        assertThat(apply("engine: mvstore", member(restored))).contains(OFFERED);
        assertThat(offered.previous()).isEqualTo(CURRENT);
        assertThat(offered.earlier()).isEmpty();
    }

    private String applyAtATerminal(String typed, String endpoint, String... options) throws IOException {
        InputStream input = System.in;
        System.setIn(new ByteArrayInputStream(typed.getBytes(StandardCharsets.UTF_8)));
        System.setProperty("quoin.terminal", "true");
        try {
            return apply("engine: memory", endpoint, options);
        } finally {
            System.clearProperty("quoin.terminal");
            System.setIn(input);
        }
    }

    private ClusterReport report(Outcome outcome, List<String> clientUrls, Peer... others) {
        List<Peer> members = new ArrayList<>(List.of(others));
        members.add(new Peer(
                "m",
                "m",
                false,
                Peer.Contact.FOLLOWS,
                new Progress(
                        signed.digest(),
                        1,
                        outcome,
                        "",
                        Progress.Phase.DONE,
                        "",
                        false,
                        true,
                        "",
                        true,
                        -1,
                        false,
                        false,
                        false)));
        Inspection inspection = new Inspection("mvstore", Map.of(), List.of(), List.of(), List.of());
        return new ClusterReport(
                "c", signed, outcome, "", "", members, Map.of("m", inspection), ClusterReport.Verified.YES, clientUrls);
    }

    private String member(ClusterReport report) throws IOException {
        return member(report, Integer.MAX_VALUE);
    }

    /** Starts a member that cuts off its calls after so many reports, and returns its URL. */
    private String member(ClusterReport report, int times) throws IOException {
        AtomicInteger left = new AtomicInteger(times);
        ServerServiceDefinition service = ServerServiceDefinition.builder(DeployMethods.SERVICE)
                .addMethod(DeployMethods.STATUS, ServerCalls.asyncUnaryCall((request, response) -> {
                    if (left.getAndDecrement() > 0) {
                        response.onNext(DeployMethods.message(report));
                        response.onCompleted();
                    } else {
                        response.onError(Status.CANCELLED.asException());
                    }
                }))
                .addMethod(DeployMethods.OFFER, ServerCalls.asyncUnaryCall((request, response) -> {
                    try {
                        offered = SignedDeployment.parse(request.getValue().toStringUtf8())
                                .read();
                    } catch (DeployException e) {
                        throw new AssertionError(e);
                    }
                    response.onError(offerStatus.withDescription(OFFERED).asException());
                }))
                .build();
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(service)
                .build()
                .start();
        servers.add(server);
        return "http://127.0.0.1:" + server.getPort();
    }

    private String apply(String yaml, String endpoint, String... options) throws IOException {
        Path file = Files.writeString(directory.resolve("cluster.yaml"), yaml);
        return run(
                "apply",
                Stream.concat(Stream.of(file.toString(), "--endpoints=" + endpoint), Stream.of(options))
                        .toArray(String[]::new));
    }

    /** Returns the exit status and the output. */
    private String run(String command, String... arguments) {
        List<String> line =
                new ArrayList<>(List.of("deploy", command, "--signing-key=" + directory.resolve("deploy.key")));
        line.addAll(List.of(arguments));
        if (!command.equals("keygen")) {
            line.add("--dial-timeout=1m");
        }
        StringWriter printed = new StringWriter();
        PrintWriter out = new PrintWriter(printed);
        int status = Quoin.commandLine().setOut(out).setErr(out).execute(line.toArray(String[]::new));
        return status + " " + printed;
    }
}
