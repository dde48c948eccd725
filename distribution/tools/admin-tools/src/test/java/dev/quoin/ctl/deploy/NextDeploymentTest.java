package dev.quoin.ctl.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.deploy.format.Check;
import dev.quoin.deploy.format.ClusterReport;
import dev.quoin.deploy.format.Content;
import dev.quoin.deploy.format.DeployException;
import dev.quoin.deploy.format.Deployment;
import dev.quoin.deploy.format.Json;
import dev.quoin.deploy.format.Outcome;
import dev.quoin.deploy.format.Peer;
import dev.quoin.deploy.format.Progress;
import dev.quoin.deploy.format.SignedDeployment;
import dev.quoin.deploy.format.SigningKeys;
import dev.quoin.deploy.format.TrialSettings;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class NextDeploymentTest {
    private static final Content FIRST = new Content(List.of(), Map.of(), List.of("first"), "");
    private static final Content SECOND = new Content(List.of(), Map.of(), List.of("second"), "");
    private static final Deployment CURRENT =
            new Deployment(Deployment.FORMAT, Deployment.Purpose.APPLY, "c", 2, SECOND, FIRST, "xodus", List.of("a"));

    private final PrivateKey own = newKey();
    private final PrivateKey other = newKey();

    NextDeploymentTest() throws GeneralSecurityException {}

    private static PrivateKey newKey() throws GeneralSecurityException {
        return KeyPairGenerator.getInstance(SigningKeys.ALGORITHM)
                .generateKeyPair()
                .getPrivate();
    }

    private NextDeployment after(Deployment last, PrivateKey signer, Outcome outcome, ClusterReport.Verified verified) {
        return new NextDeployment(
                new ClusterReport(
                        "c",
                        SignedDeployment.sign(Json.write(last), signer),
                        outcome,
                        "",
                        "",
                        List.of(),
                        Map.of(),
                        verified,
                        List.of()),
                own);
    }

    private NextDeployment after(Deployment last, Outcome outcome) {
        return after(last, other, outcome, ClusterReport.Verified.YES);
    }

    @Test
    void theWayBackOutlastsRepeatedAndFailedDeployments() throws DeployException {
        Deployment rotated = after(CURRENT, Outcome.COMPLETE).applying(SECOND, TrialSettings.DEFAULT);
        Deployment failed = after(rotated, Outcome.COMPLETE).applying(Content.EMPTY, TrialSettings.DEFAULT);
        Deployment again = after(failed, Outcome.FAILED).applying(SECOND, TrialSettings.DEFAULT);
        Deployment back = after(again, Outcome.COMPLETE).rollingBack();

        assertThat(back.content()).isEqualTo(FIRST);
        assertThat(after(failed, Outcome.ROLLING).rollingBack().content()).isEqualTo(SECOND);
        assertThat(after(failed, Outcome.FAILED).rollingBack().content()).isEqualTo(FIRST);
        assertThat(after(back, Outcome.ROLLING).rollingBack().content()).isEqualTo(FIRST);
        assertThat(after(back, Outcome.COMPLETE).rollingBack().content()).isEqualTo(SECOND);
    }

    @Test
    void membersThatRefuseAreLeftOutOnlyIfTheRestAreAQuorum() {
        Deployment all = CURRENT.withMembers(List.of("a", "b", "c", "learner"));
        List<Peer> members = all.members().stream()
                .map(id -> new Peer(id, id, id.equals("learner"), Peer.Contact.FOLLOWS, Progress.NONE))
                .toList();
        NextDeployment next = new NextDeployment(
                new ClusterReport(
                        "c",
                        SignedDeployment.NONE,
                        Outcome.COMPLETE,
                        "",
                        "",
                        members,
                        Map.of(),
                        ClusterReport.Verified.YES,
                        List.of()),
                own);
        Check no = Check.refused("no");

        assertThat(next.afterChecks(all, Map.of("b", no)).members()).containsExactly("a", "c", "learner");
        assertThat(next.afterChecks(all, Map.of("b", no, "c", no))).isEqualTo(all);
    }

    @Test
    void nothingOfAnUnverifiedDocumentIsSigned() throws DeployException {
        NextDeployment next = after(CURRENT, other, Outcome.COMPLETE, ClusterReport.Verified.NO);

        assertThatThrownBy(next::rollingBack).hasMessageContaining("cannot be verified");
        assertThatThrownBy(() -> next.applying(FIRST, TrialSettings.DEFAULT))
                .hasMessageContaining("cannot be verified");
        assertThat(Json.write(next.applying(SECOND, TrialSettings.DEFAULT))).doesNotContain("first");
        assertThat(after(CURRENT, own, Outcome.COMPLETE, ClusterReport.Verified.NO)
                        .rollingBack()
                        .content())
                .isEqualTo(FIRST);
    }
}
