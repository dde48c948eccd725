package dev.quoin.itests.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.itests.support.Client;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The commands of {@code quoin deploy} on one embedded member. Each test finds and leaves it with the same filter deployed. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class DeployedMemberTest {
    private static final String PIN = "73915284";

    private Deployer deployer;
    private BadBundle bundle;
    private Server member;
    private Path secret;
    private String yaml;
    private String file;

    @BeforeAll
    void deploy(@TempDir Path directory) throws IOException {
        deployer = new Deployer(directory);
        bundle = new BadBundle(directory, deployer);
        member = deployer.trustedBy(Members.alone(directory.resolve("data")))
                .embedded()
                .startReady();
        deployer.use("--endpoints=" + member.endpoint());
        secret = Files.writeString(directory.resolve("pin"), PIN);
        yaml = Files.readString(Path.of(bundle.file(1, "", "trial: 0s")))
                .replace("prefix1:", "pin: {file: '" + secret + "'}, prefix1:");
        file = deployer.text(yaml);
        deployer.succeeds("apply", file);
    }

    @AfterEach
    void requireTheFilter() {
        try (Client client = new Client(member)) {
            assertThatThrownBy(() -> client.put("forbidden/a", "v")).hasMessageContaining(GuardBundle.REFUSAL);
            client.put("allowed", "v");
        }
    }

    @AfterAll
    void stop() {
        Optional.ofNullable(member).ifPresent(Server::close);
    }

    @Test
    void theSameFileADryRunAndAJarThatDoesNotResolveChangeNothing(@TempDir Path directory) throws IOException {
        String before = document();

        assertThat(deployer.succeeds("apply", file)).contains("Nothing to change");
        assertThat(deployer.succeeds("apply", deployer.text("trial: 0s"), "--dry-run"))
                .contains("uninstall " + BadBundle.NAME, "remove the configuration filter");
        assertThat(deployer.fails("apply", deployer.text("bundles: " + ThirdParty.engine(directory, "1.0.0"))))
                .contains("com.example.codec");

        assertThat(document()).isEqualTo(before);
    }

    @Test
    void aSampleFindsAFilterThatRefusesTooLittleAndIsNotExecuted() throws IOException {
        String lenient = yaml.replace("forbidden/", "other/")
                .replace("trial:", "samples: {put: forbidden/sample, expect: refuse}, trial:");

        assertThat(deployer.fails("apply", deployer.text(lenient))).contains("must be refused, but passed");
        assertThat(member.print("get", "forbidden/sample")).isEmpty();
    }

    @Test
    void theStatusNamesAFilterThatFailsEveryPutAndARollbackRemovesIt() throws IOException {
        deployer.succeeds("apply", bundle.file(2, "filter request throws", "trial: 0s"));
        assertThat(member.tryPrint("put", "allowed", "v")).contains("BadPlugin failed");
        assertThat(deployer.fails("status", "--check")).contains(BadBundle.NAME + " failed on a request");

        deployer.succeeds("rollback");
    }

    @Test
    void aLocalChangeIsShownUntilTheNextApply() throws IOException {
        member.quoin("bundle", "stop", BadBundle.NAME);
        assertThat(deployer.fails("status", "--check")).contains("changed locally");

        deployer.succeeds("apply", file);
        deployer.succeeds("status", "--check");
    }

    @Test
    void aSecretIsAwaitedAndReadAgainButNeitherStoredNorShown() throws IOException {
        assertThat(document()).contains(secret.toString()).doesNotContain('"' + PIN);
        member.stop();
        Files.delete(secret);
        try {
            member.launch().awaitAnswer("/readyz", "the property pin of filter");
            member.awaitAnswer("/health", "waiting for the deployment");
            Files.move(Files.writeString(secret.resolveSibling("pin.new"), "ripe plum"), secret);
            member.awaitAnswer("/readyz", "NumberFormatException");
            member.await("the failure", () -> member.tryQuoin("status").text().contains("NumberFormatException"));
            assertThat(List.of(
                            member.page("/readyz?verbose"),
                            member.page("/health"),
                            member.tryQuoin("status").text(),
                            member.tryQuoin("bundles").text(),
                            member.log()))
                    .allSatisfy(text -> assertThat(text).doesNotContain("plum"));
        } finally {
            Files.writeString(secret, PIN);
            member.awaitLine("ready to serve client requests");
            deployer.succeeds("apply", file);
        }
    }

    @Test
    void theSameFileIsSignedAgainWithANewKeyThatNeedsNoRestart(@TempDir Path directory) throws IOException {
        Deployer next = new Deployer(directory);
        String before = document();
        assertThat(deployer.fails("apply", file, next.signingKey())).contains("not signed by a key");

        Files.write(deployer.publicKey(), Files.readAllBytes(next.publicKey()), StandardOpenOption.APPEND);
        Files.copy(
                directory.resolve("deploy.key"),
                deployer.publicKey().resolveSibling("deploy.key"),
                StandardCopyOption.REPLACE_EXISTING);
        deployer.succeeds("apply", file);
        Files.copy(next.publicKey(), deployer.publicKey(), StandardCopyOption.REPLACE_EXISTING);

        assertThat(document()).isNotEqualTo(before);
        deployer.succeeds("status", "--check");
    }

    @Test
    void otherUsersCanEnterNeitherTheDataNorTheDeployment() throws IOException {
        for (String name : List.of("", "member", "quoin.deploy", "quoin.deploy/jars")) {
            assertThat(PosixFilePermissions.toString(
                            Files.getPosixFilePermissions(member.data().resolve(name))))
                    .as(name)
                    .isEqualTo("rwx------");
        }
    }

    @Test
    @ExtendWith(SharedMember.class)
    void aMemberWithoutPublicKeysTakesNoDeployment(Server plain) {
        assertThat(Tools.quoin("deploy", "apply", file, deployer.signingKey(), "--endpoints=" + plain.endpoint())
                        .text())
                .contains("follows deployments", "--deploy-public-keys");
    }

    private String document() throws IOException {
        return member.print("get", "_quoin/deploy/deployment");
    }
}
