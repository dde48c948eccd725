package dev.quoin.oidc;

import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import dev.quoin.api.authenticator.Authenticator;
import dev.quoin.api.metrics.Meters;
import dev.quoin.env.fixture.ManualClock;
import dev.quoin.itests.support.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The issuer answers every request with 503, unless a test gives it pages. */
class IssuerSettingTest implements IssuerSetting.Listener {
    private final ManualClock clock = new ManualClock();
    private final IssuerSetting setting = new IssuerSetting(clock, Meters.NONE, this);
    private volatile @Nullable Authenticator used;
    private volatile String unready = "";
    private MockIssuer issuer;
    private String good;

    @Override
    public void use(@Nullable Authenticator authenticator) {
        used = authenticator;
    }

    @Override
    public void notReady(String reason) {
        unready = reason;
    }

    @BeforeEach
    void start() throws IOException {
        issuer = new MockIssuer();
        issuer.pages.clear();
        good = "url=" + issuer.url + ",audience=etcd";
    }

    @AfterEach
    void stop() {
        setting.close();
        issuer.close();
    }

    @Test
    void aBadFirstValueFailsReadinessAndAnIssuerThatIsDownDoesNot() {
        setting.update(good + ",cli");
        assertThat(unready).contains("invalid --oidc-issuers", "cli");
        setting.update(good);
        Await.until(
                "readiness after the failed fetch",
                () -> unready.isEmpty() && !setting.failingIssuers().isEmpty());
        assertThat(setting.problems()).singleElement().asString().contains(issuer.url, "503");
    }

    @Test
    void aUrlThatTheIssuerContradictsFailsReadinessAtAStartAndIsRefusedLater() throws Exception {
        try (MockIssuer working = new MockIssuer(new ECKeyGenerator(Curve.P_256).generate())) {
            String right = "audience=etcd,url=" + working.url;
            setting.update(right + "/");
            assertThat(unready).isNotEmpty();
            Await.until("the refusal", () -> unready.contains("another issuer: " + working.url));

            setting.update(right);
            Await.until("readiness", () -> unready.isEmpty());
            Authenticator first = used;
            setting.update(right + "/");
            Await.until("the refusal", () -> setting.problems().toString().contains("the previous value stays"));
            assertThat(used).isSameAs(first);
            assertThat(unready).isEmpty();

            setting.update(right + ",audience=cli");
            assertThat(used).isNotSameAs(first);
            assertThat(setting.problems()).isEmpty();
        }
    }

    @Test
    void anIssuerThatHangsDelaysReadinessOnlyBriefly() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
            setting.update("audience=etcd,url=http://127.0.0.1:" + silent.getLocalPort());
            assertThat(unready).contains("waiting");
            clock.pass(Duration.ofSeconds(5));
            Await.until("readiness", () -> unready.isEmpty());
            assertThat(setting.failingIssuers()).isEmpty();
        }
    }

    @Test
    void aMissingFileFailsReadinessUntilItAppears(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("token");
        setting.update(good + ",token-file=" + file);
        assertThat(unready).contains(file.toString());
        Files.writeString(file, "token");
        Await.until("readiness", () -> unready.isEmpty());
    }

    @Test
    void aBadLaterValueIsRefusedAndTheLastGoodOneStays(@TempDir Path directory) throws IOException {
        setting.update(good);
        Await.until("readiness", () -> unready.isEmpty());
        Authenticator first = used;
        for (String bad : List.of(",cli", ",ca-file=" + Files.writeString(directory.resolve("ca"), "no PEM"))) {
            setting.update(good + bad);
            assertThat(used).isNotNull().isSameAs(first);
            assertThat(unready).isEmpty();
            assertThat(setting.problems()).anyMatch(problem -> problem.text().contains("the previous value stays"));
        }
        setting.update("");
        assertThat(used).isNull();
        assertThat(setting.problems()).isEmpty();
    }
}
