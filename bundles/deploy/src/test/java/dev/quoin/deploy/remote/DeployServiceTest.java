package dev.quoin.deploy.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import dev.quoin.api.server.EtcdError;
import dev.quoin.deploy.format.Artifact;
import dev.quoin.deploy.format.Check;
import dev.quoin.deploy.format.ClusterReport;
import dev.quoin.deploy.format.Content;
import dev.quoin.deploy.format.DeployException;
import dev.quoin.deploy.format.DeployMethods;
import dev.quoin.deploy.format.Deployment;
import dev.quoin.deploy.format.Deployment.Purpose;
import dev.quoin.deploy.format.Json;
import dev.quoin.deploy.format.Outcome;
import dev.quoin.deploy.format.Peer;
import dev.quoin.deploy.format.Progress.Phase;
import dev.quoin.deploy.format.Setting;
import dev.quoin.deploy.format.Sha256;
import dev.quoin.deploy.format.SignedDeployment;
import dev.quoin.deploy.plan.Change;
import dev.quoin.deploy.plan.Rollout;
import dev.quoin.deploy.rollout.BundleAccess;
import dev.quoin.deploy.rollout.Trust;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The calls of {@code quoin deploy} to the first of two members. */
final class DeployServiceTest {
    private static final String GENUINE = "genuine";
    private static final Trust TRUST = signed -> {
        if (!signed.signature().equals(GENUINE)) {
            throw new DeployException("a foreign signature");
        }
    };
    private static final String CODE = "the bytes of a jar";
    private static final Artifact JAR =
            new Artifact("dev.quoin.filter", "1", Sha256.of(CODE), CODE.length(), List.of());
    private static final Content CONTENT = Content.EMPTY.withBundles(List.of(JAR));
    private static final SignedDeployment FIRST = document(Purpose.APPLY, "c", 1, CONTENT);
    private static final SignedDeployment SECOND = document(Purpose.APPLY, "c", 2, CONTENT);

    private final StubCluster cluster = new StubCluster();
    private final StubCluster.Node member;
    private final StubCluster.Node peer;
    private final Path directory;
    private String token = StubCluster.ROOT_TOKEN;

    DeployServiceTest(@TempDir Path directory) throws DeployException {
        this.directory = directory;
        member = cluster.add(directory.resolve("m1"), TRUST);
        peer = cluster.add(directory.resolve("m2"), TRUST);
    }

    @Test
    void everyMethodRefusesACallerWhoIsNotRoot() {
        token = "another user's token";
        var methods = member.service.bindService().getServiceDescriptor().getMethods();
        assertThat(methods).isNotEmpty().allSatisfy(method -> {
            var named = DeployMethods.PUBLISH.toBuilder()
                    .setFullMethodName(method.getFullMethodName())
                    .build();
            assertThatThrownBy(() -> call(named, FIRST)).hasMessage("PERMISSION_DENIED: etcdserver: permission denied");
        });
        assertThat(cluster.keys).isEmpty();
    }

    @Test
    void takesNoJarWhileThereIsNoMemberToCheckTheCaller() throws Exception {
        offer(FIRST);
        member.services.member.set(null);
        assertThatThrownBy(this::upload).hasMessageContaining(EtcdError.STOPPED.text());
        assertThat(member.jars.has(JAR.sha256())).isFalse();
    }

    @Test
    void refusesADocumentOfAnotherKeyOrCluster() {
        for (var method : List.of(DeployMethods.OFFER, DeployMethods.PUBLISH)) {
            assertThatThrownBy(() -> call(method, new SignedDeployment(FIRST.document(), "forged")))
                    .hasMessage("FAILED_PRECONDITION: a foreign signature");
            assertThatThrownBy(() -> call(method, document(Purpose.APPLY, "d", 1, CONTENT)))
                    .hasMessageContaining("is for the cluster d");
        }
        assertThatThrownBy(this::upload).hasMessageContaining("no signed deployment");
        assertThat(cluster.keys).isEmpty();
    }

    @Test
    void refusesADocumentThatIsNotNewerThanTheAcceptedOne() throws Exception {
        member.accept(SECOND, Outcome.COMPLETE, Phase.DONE);
        for (SignedDeployment old : List.of(FIRST, document(Purpose.APPLY, "c", 2, Content.EMPTY))) {
            assertThatThrownBy(() -> offer(old)).hasMessageContaining("another rollout came first");
            assertThatThrownBy(() -> publish(old)).hasMessageContaining("is not newer");
        }
        assertThat(offer(document(Purpose.APPLY, "c", 3, CONTENT))).containsExactly(JAR.sha256());
    }

    @Test
    void takesOnlyTheJarsThatAnOfferedDocumentNames() throws Exception {
        assertThat(offer(FIRST)).containsExactly(JAR.sha256());
        assertThatThrownBy(() -> upload(Sha256.of("other"), "other")).hasMessageContaining("no signed deployment");
        upload();
        assertThat(offer(FIRST)).isEmpty();
    }

    @Test
    void installsNoJarThatWasChangedAfterItsUpload() throws Exception {
        offer(FIRST);
        upload();
        Files.writeString(
                directory.resolve("m1/jars/" + JAR.sha256() + ".jar"), "other code", StandardOpenOption.APPEND);
        Change install = new Change(Change.Kind.INSTALL, "", List.of(JAR));
        assertThatThrownBy(() -> member.bundles.apply(install, BundleAccess.Swap.NONE, false, progress -> {}))
                .hasMessageContaining("missing or damaged");
    }

    @Test
    void keepsAJarWhileItIsOfferedOrUsed() throws Exception {
        offer(FIRST);
        upload();
        member.candidates.deleteUnusedJars(List.of());
        member.accept(FIRST, Outcome.COMPLETE, Phase.DONE);
        member.candidates.deleteUnusedJars(List.of(CONTENT));
        assertThat(member.jars.has(JAR.sha256())).isTrue();
        member.candidates.deleteUnusedJars(List.of());
        assertThat(member.jars.has(JAR.sha256())).isFalse();
    }

    @Test
    void aDryRunBringsTheJarToEveryMemberButCannotBePublished() throws Exception {
        SignedDeployment dry = new SignedDeployment(Json.write(FIRST.read().forCheck()), GENUINE);
        offer(dry);
        upload();
        assertThat(check(dry).values()).map(Check::state).containsExactly(Check.State.PASSED, Check.State.PASSED);
        assertThat(peer.jars.has(JAR.sha256())).isTrue();
        assertThatThrownBy(() -> publish(dry)).hasMessageContaining("only for a check");
        assertThat(cluster.keys).isEmpty();
    }

    @Test
    void theCheckNamesWhatAMemberLacks() throws Exception {
        Setting secret = new Setting(Setting.Kind.ENV, List.of("UNSET_SECRET"));
        requireRefusal(CONTENT, "no member that answers has the jar");
        requireRefusal(Content.EMPTY.withEngine("nosuch"), "no storage engine nosuch");
        requireRefusal(Content.EMPTY.withEngine("nosuch"), "choose one of these, or");
        requireRefusal(new Content(List.of(), Map.of(), List.of("absent"), ""), "the required filter absent");
        requireRefusal(new Content(List.of(), Map.of("pid", Map.of("key", secret)), List.of(), ""), "UNSET_SECRET");
    }

    @Test
    void aMemberThatDoesNotAnswerFailsTheCheck() throws Exception {
        peer.pages = null;
        requireRefusal(Content.EMPTY, "stopped answering");
    }

    @Test
    void publishingTheSameDocumentAgainSucceedsAndWritesNothing() throws Exception {
        publish(FIRST);
        publish(FIRST);
        assertThat(published()).isEqualTo(FIRST);
        assertThat(cluster.revision).isOne();
    }

    @Test
    void onlyARollbackReplacesARolloutInProgress() throws Exception {
        publish(FIRST);
        assertThatThrownBy(() -> publish(SECOND)).hasMessageContaining("deployment 1 is in progress");
        SignedDeployment rollback = document(Purpose.ROLLBACK, "c", 2, Content.EMPTY);
        publish(rollback);
        assertThat(published()).isEqualTo(rollback);
    }

    @Test
    void theNextDeploymentWaitsUntilAllHaveReturnedFromAFailedOne() throws Exception {
        member.accept(FIRST, Outcome.FAILED, Phase.DONE);
        for (Phase phase : List.of(Phase.PENDING, Phase.CHANGING)) {
            peer.accept(FIRST, Outcome.FAILED, phase);
            assertThatThrownBy(() -> publish(SECOND)).hasMessageContaining("deployment 1 is in progress");
        }
        peer.accept(FIRST, Outcome.FAILED, Phase.DONE);
        publish(SECOND);
        assertThat(published()).isEqualTo(SECOND);
    }

    @Test
    void ofTwoSimultaneousDeploymentsTheLaterIsRefused() throws Exception {
        cluster.beforeWrite = () -> cluster.put(Deployment.KEY, Json.write(FIRST));
        assertThatThrownBy(() -> publish(SECOND)).hasMessageContaining("at the same time");
        assertThat(published()).isEqualTo(FIRST);
    }

    @Test
    void ofTwoMembersThatTakeTheTurnTogetherOnlyOneGetsIt() throws Exception {
        var seenByPeer = peer.access.view();
        assertThat(member.access.replace(member.access.view(), new Rollout("d", Outcome.ROLLING, "1")))
                .isTrue();
        assertThat(peer.access.replace(seenByPeer, new Rollout("d", Outcome.ROLLING, "2")))
                .isFalse();
        assertThat(peer.access.view().rollout().turn()).isEqualTo("1");
    }

    @Test
    void withoutSpaceANewDeploymentIsRefusedButARolloutContinues() throws Exception {
        cluster.outOfSpace = true;
        assertThatThrownBy(() -> publish(FIRST)).hasMessageContaining("NOSPACE");
        assertThat(member.access.replace(member.access.view(), Rollout.NONE)).isTrue();
    }

    @Test
    void aLearnerPublishesNothing() {
        member.learner = true;
        assertThatThrownBy(() -> publish(FIRST)).hasMessageContaining("m1 is a learner");
    }

    @Test
    void theStatusHasAPeersFailureAndTheLossOfTheKey() throws Exception {
        publish(FIRST);
        member.accept(FIRST, Outcome.ROLLING, Phase.DONE);
        peer.accept(FIRST, Outcome.FAILED, Phase.DONE);
        assertThat(status().outcome()).isEqualTo(Outcome.FAILED);
        assertThat(status().inspections()).containsOnlyKeys("1", "2");
        assertThat(status().keyProblem()).isEmpty();
        cluster.keys.clear();
        assertThat(status().keyProblem()).contains("was deleted");
        assertThat(status().signed()).isEqualTo(FIRST);
    }

    @Test
    void aPeerFollowsOnlyIfItAnswersForItselfAndHasALeader() throws Exception {
        assertThat(contact()).isEqualTo(Peer.Contact.FOLLOWS);
        peer.hasLeader = false;
        assertThat(contact()).isEqualTo(Peer.Contact.SUSPECT);
        peer.pages = member.pages;
        assertThat(contact()).isEqualTo(Peer.Contact.SUSPECT);
        peer.pages = (request, responder) -> responder.respond(404, "text/plain", "");
        assertThat(contact()).isEqualTo(Peer.Contact.UNMANAGED);
    }

    private static SignedDeployment document(Purpose purpose, String cluster, long serial, Content content) {
        return new SignedDeployment(
                Json.write(new Deployment(
                        Deployment.FORMAT, purpose, cluster, serial, content, Content.EMPTY, "", List.of("1", "2"))),
                GENUINE);
    }

    private void requireRefusal(Content content, String reason) throws Exception {
        Check ofPeer = check(document(Purpose.CHECK, "c", 1, content)).get("2");
        assertThat(ofPeer.state()).isEqualTo(Check.State.REFUSED);
        assertThat(ofPeer.lines().get(0)).contains(reason);
    }

    private Peer.Contact contact() throws Exception {
        return status().members().get(1).contact();
    }

    private SignedDeployment published() throws DeployException {
        return SignedDeployment.parse(cluster.get(Deployment.KEY).getValue().toStringUtf8());
    }

    private ClusterReport status() throws Exception {
        return Json.read(call(DeployMethods.STATUS, new DeployMethods.StatusQuery(true)), ClusterReport.class);
    }

    private List<String> offer(SignedDeployment signed) throws Exception {
        return Json.read(call(DeployMethods.OFFER, signed), DeployMethods.MissingJars.class)
                .hashes();
    }

    private Map<String, Check> check(SignedDeployment signed) throws Exception {
        return Json.read(
                        call(DeployMethods.CHECK, new DeployMethods.CheckQuery("id", signed)),
                        DeployMethods.Checks.class)
                .members();
    }

    private void publish(SignedDeployment signed) throws IOException {
        call(DeployMethods.PUBLISH, signed);
    }

    private void upload() throws IOException {
        upload(JAR.sha256(), CODE);
    }

    private void upload(String hash, String bytes) throws IOException {
        for (String part : List.of(bytes, "")) {
            call(DeployMethods.UPLOAD, new DeployMethods.Chunk(hash, 0, ByteString.copyFromUtf8(part)).encode());
        }
    }

    private String call(MethodDescriptor<BytesValue, BytesValue> method, Record request) throws IOException {
        return call(method, DeployMethods.message(request));
    }

    private String call(MethodDescriptor<BytesValue, BytesValue> method, BytesValue request) throws IOException {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
        String name = InProcessServerBuilder.generateName();
        Server server = InProcessServerBuilder.forName(name)
                .directExecutor()
                .addService(member.service)
                .build()
                .start();
        ManagedChannel channel = InProcessChannelBuilder.forName(name)
                .directExecutor()
                .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
                .build();
        try {
            return ClientCalls.blockingUnaryCall(
                            channel, method, CallOptions.DEFAULT.withDeadlineAfter(1, TimeUnit.MINUTES), request)
                    .getValue()
                    .toStringUtf8();
        } finally {
            channel.shutdownNow();
            server.shutdownNow();
        }
    }
}
