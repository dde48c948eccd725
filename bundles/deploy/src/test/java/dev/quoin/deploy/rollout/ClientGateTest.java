package dev.quoin.deploy.rollout;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.deploy.format.Artifact;
import dev.quoin.deploy.format.Content;
import dev.quoin.deploy.format.DeployException;
import dev.quoin.deploy.format.Deployment;
import dev.quoin.deploy.format.Outcome;
import dev.quoin.deploy.format.Peer;
import dev.quoin.deploy.format.Progress;
import dev.quoin.deploy.format.Setting;
import dev.quoin.deploy.format.Sha256;
import dev.quoin.deploy.format.SignedDeployment;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When a member serves clients, and which filters it then requires. */
final class ClientGateTest {
    private static final long FOR_LONG = 10_000_000;
    private static final Content FIRST = filter(1);
    private static final Content SECOND = filter(2);

    private final SimulatedCluster cluster = new SimulatedCluster(1, 3);
    private final SimulatedMember member = cluster.members.get(0);

    @BeforeEach
    void deploy() {
        cluster.settle();
        cluster.publish(FIRST, Content.EMPTY);
        cluster.settle();
    }

    @Test
    void aRequiredFilterStaysRequiredAndClientsAreServedThroughoutAnUpdate() {
        cluster.publish(SECOND, FIRST);
        cluster.runUntil(() -> {
            assertThat(member.required).containsExactly("filter");
            assertThat(member.gate).isEmpty();
            return member.runs(SECOND) && member.process.isSettled();
        });
    }

    @Test
    void aRestartedMemberHoldsItsClientsUntilItCanReadItsSecret() {
        member.lacksSecret = true;
        member.stop(0);
        cluster.run(3_000);
        assertThat(member.gate).contains("a secret is missing");
        member.lacksSecret = false;
        cluster.run(3_000);
        assertThat(member.gate).isEmpty();
        assertThat(member.runs(FIRST)).isTrue();
    }

    @Test
    void aMemberThatRestartsDuringARolloutServesWithThePreviousContent() {
        cluster.publish(SECOND, FIRST);
        member.stop(0);
        cluster.runUntil(() -> member.gate.isEmpty());
        assertThat(member.runs(FIRST)).isTrue();
    }

    @Test
    void aMemberThatMissedARolloutNeverServesWithThePreviousContent() {
        cluster.add("m3");
        cluster.add("m4");
        cluster.settle();
        member.stop(FOR_LONG);
        cluster.publish(SECOND, FIRST);
        cluster.settle();
        cluster.run(3_000);
        cluster.promised = SECOND;
        member.unanswered = true;
        member.restartAt = 0;
        cluster.runUntil(() -> member.gate.isEmpty());
    }

    @Test
    void aMemberThatWasPausedDuringARolloutHoldsItsClientsOnceItLearnsOfIt() {
        cluster.add("m3");
        cluster.add("m4");
        cluster.settle();
        Reconciler paused = member.process;
        member.process = null;
        member.restartAt = FOR_LONG;
        cluster.publish(SECOND, FIRST);
        cluster.settle();
        member.process = paused;
        member.restartAt = 0;
        member.tick();
        assertThat(member.gate).contains("does not run the cluster's deployment");
    }

    @Test
    void aMemberThatEndsInTheMiddleOfAChangeStartsWithItsEarlierFilterAndConfiguration() {
        cluster.publish(SECOND, FIRST);
        cluster.runUntil(() -> member.runs(SECOND));
        assertThat(member.process.progress().phase()).isEqualTo(Progress.Phase.CHANGING);
        member.stop(0);
        member.tick();
        assertThat(member.runs(FIRST)).isTrue();
    }

    @Test
    void aNewMemberDoesNotBelieveADeletedKeyWhileNoPeerAnswers() {
        cluster.document = "";
        cluster.promised = FIRST;
        SimulatedMember joiner = cluster.add("joiner");
        joiner.unanswered = true;
        cluster.run(3_000);
        assertThat(joiner.gate).contains("does not run the cluster's deployment");
        joiner.unanswered = false;
        cluster.settle();
    }

    @Test
    void aMemberWhoseCheckFailsReturnsEvenWithoutAQuorum() {
        member.failsCheck = true;
        cluster.publish(SECOND, FIRST);
        cluster.runUntil(() -> member.runs(SECOND));
        cluster.members.subList(1, 3).forEach(other -> other.stop(FOR_LONG));
        cluster.run(10_000);
        assertThat(member.get().failure()).contains("a component has failed");
        assertThat(member.runs(FIRST)).isTrue();
    }

    @Test
    void aRollbackHoldsClientsWhileItHasStoppedTheFilter() {
        cluster.members.forEach(each -> each.updatesOnlyStopped = true);
        cluster.publish(Deployment.Purpose.ROLLBACK, SECOND, FIRST);
        cluster.runUntil(() -> !member.inventory.bundles().get("filter").active());
        assertThat(member.gate).isNotEmpty();
        cluster.settle();
        assertThat(member.runs(SECOND)).isTrue();
    }

    @Test
    void aFilterAndItsConfigurationChangeAsOneWhileItsRequestsWait() {
        member.atStop = () -> assertThat(member.held).containsExactly("filter");
        member.inTrial = () -> {
            assertThat(member.held).isEmpty();
            throw new DeployException("it fails on a request");
        };
        cluster.publish(SECOND, FIRST);
        cluster.runUntil(() -> {
            assertThat(member.runs(FIRST) || member.runs(SECOND)).isTrue();
            return member.get().outcome() == Outcome.FAILED && member.process.isSettled();
        });
        assertThat(member.held).isEmpty();
    }

    @Test
    void aMemberThatRestartsDuringARolloutDoesNotChangeWhileAnotherIsDown() {
        cluster.publish(SECOND, FIRST);
        cluster.members.get(1).stop(FOR_LONG);
        member.stop(0);
        cluster.run(120_000);
        assertThat(cluster.begun).isEmpty();
        assertThat(member.gate).isEmpty();
    }

    @Test
    void anEditedCopyIsReplacedAndNeverWrittenToTheKey() {
        String genuine = cluster.document;
        LocalState state = member.get();
        SignedDeployment edited =
                new SignedDeployment(state.signed().document().replace("SECRET_1", "EDITED"), "invalid");
        Content running = new Content(FIRST.bundles(), SECOND.configurations(), List.of(), "");
        for (SignedDeployment copy : List.of(edited, state.signed())) {
            member.stop(0);
            member.save(new LocalState(copy, state.outcome(), "", true, running, 1, state.intent(), state.undo()));
            cluster.document = "";
            cluster.promised = FIRST;
            cluster.run(20_000);
            assertThat(member.get()).isEqualTo(state);
            assertThat(cluster.document).isEqualTo(genuine);
        }
    }

    @Test
    void aMemberForWhichTheDeploymentIsOptionalServesWithoutItAndItsFilter() {
        member.optional = true;
        member.lacksSecret = true;
        member.stop(0);
        cluster.run(3_000);

        assertThat(member.gate).isEmpty();
        assertThat(member.required).isEmpty();
    }

    @Test
    void aBundleThatDependsOnAChangedOneIsOnTrialToo() {
        member.dependents = List.of("importer");
        cluster.publish(SECOND, FIRST);
        cluster.settle();

        assertThat(member.watched).containsExactly("filter", "importer");
    }

    @Test
    void aFilterThatIsRemovedServesWhileAnotherBundleIsInstalled() {
        List<List<String>> held = new ArrayList<>();
        member.atInstall = () -> held.add(member.held);
        member.atStop = () -> held.add(member.held);
        Artifact other = new Artifact("other", "1.0.0", Sha256.of("other"), 1, List.of());
        cluster.publish(Content.EMPTY.withBundles(List.of(other)), FIRST);
        cluster.settle();
        assertThat(held).containsExactly(List.of("other"), List.of("filter", "other"));
    }

    @Test
    void aKeyThatIsCopiedFromAClusterOfTheSameNameStopsNoMember() {
        String first = cluster.document;
        cluster.publish(SECOND, FIRST);
        for (String copied : List.of(first, cluster.document)) {
            // A cluster that is built again at the same addresses has the same member IDs.
            for (String prefix : List.of("m", "other")) {
                SimulatedCluster rebuilt = new SimulatedCluster(1, 3);
                rebuilt.members.replaceAll(each -> new SimulatedMember(each.id.replace("m", prefix), rebuilt));
                rebuilt.settle();
                rebuilt.document = copied;
                rebuilt.run(30_000);
                rebuilt.any().stop(0);
                rebuilt.add("joiner");
                rebuilt.run(30_000);
                assertThat(rebuilt.members)
                        .allSatisfy(each -> assertThat(each.gate).as(each.id).isEmpty());
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"c", "another"})
    void aClusterThatIsRestoredWithAnotherKeyHoldsItsClientsUntilANewDeploymentRuns(String name) {
        restoreWithAnotherKey(name);
        assertThat(cluster.members).allSatisfy(each -> {
            assertThat(each.gate).contains("requires the filters [filter]", "quoin deploy apply", "earlier public key");
            assertThat(each.runs(Content.EMPTY)).isTrue();
        });

        // As the command signs it, with nothing else to return to.
        cluster.members.forEach(each -> each.lacksSecret = true);
        cluster.publish(SECOND, SECOND);
        cluster.promised = SECOND;
        cluster.run(30_000);
        assertThat(cluster.members).allMatch(each -> each.get().outcome() == Outcome.FAILED);
        cluster.members.forEach(each -> each.lacksSecret = false);
        cluster.settle();
    }

    @Test
    void theEarlierKeyLetsARestoredClusterRunWhatWasInForce() {
        member.failsCheck = true;
        cluster.publish(SECOND, FIRST);
        cluster.settle();
        restoreWithAnotherKey("c");
        cluster.signatures.add(SimulatedCluster.SIGNATURE);
        cluster.promised = FIRST;
        cluster.settle();
    }

    @Test
    void aRestoredMemberHoldsItsClientsEvenIfTheUnverifiedDeploymentRequiresNoFilter() {
        cluster.publish(Content.EMPTY.withBundles(FIRST.bundles()), FIRST);
        cluster.settle();
        restoreWithAnotherKey("c");
        assertThat(cluster.members)
                .allMatch(each -> each.gate.contains("has the bundles [filter]") && each.runs(Content.EMPTY));
    }

    @Test
    void anUnverifiedKeyThatIsPutIntoAServingClusterStopsNoMember() {
        SimulatedCluster serving = new SimulatedCluster(1, 3);
        serving.signatures.set(0, "its own");
        serving.settle();
        serving.document = cluster.document;
        serving.run(30_000);
        serving.any().stop(0);
        serving.add("joiner");
        serving.run(30_000);
        assertThat(serving.members).allMatch(each -> each.gate.isEmpty());
    }

    @Test
    void anUnverifiedKeyDoesNotStopTheFirstMemberOfAServingClusterThatGetsPublicKeys() throws Exception {
        cluster.restore("c");
        cluster.signatures.set(0, "its own");
        cluster.members.forEach(SimulatedMember::tick);
        SimulatedMember first = cluster.members.get(0);
        Peer unmanaged = new Peer("a", "a", false, Peer.Contact.UNMANAGED, Progress.NONE);
        Peer restored = new Peer("b", "b", false, Peer.Contact.FOLLOWS, Progress.NONE);
        Documents documents = new Documents(first, first, cluster.trust);

        documents.update(first.view(), List.of(unmanaged, unmanaged));
        assertThat(documents.obstacle()).isEmpty();
        documents.update(first.view(), List.of(unmanaged, restored));
        assertThat(documents.obstacle()).contains("requires the filters");
        assertThat(documents.isVerified(documents.latest(first.view()).signed()))
                .isFalse();
    }

    /** One member also gets the jars. */
    private void restoreWithAnotherKey(String name) {
        cluster.restore(name);
        cluster.members.get(0).jars.addAll(member.jars);
        cluster.signatures.set(0, "by the new key");
        cluster.run(30_000);
    }

    private static Content filter(int version) {
        Artifact jar = new Artifact("filter", version + ".0.0", Sha256.of("filter" + version), 1, List.of());
        Setting secret = new Setting(Setting.Kind.ENV, List.of("SECRET_" + version));
        return new Content(List.of(jar), Map.of("filter", Map.of("password", secret)), List.of("filter"), "");
    }
}
