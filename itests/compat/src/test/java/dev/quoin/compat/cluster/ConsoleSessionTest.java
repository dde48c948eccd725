package dev.quoin.compat.cluster;

import static dev.quoin.compat.cluster.Browser.ENTER;
import static dev.quoin.compat.cluster.Browser.patiently;
import static dev.quoin.compat.cluster.ConsoleData.base64;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.compat.MockIssuer;
import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.tls.TestCertificate;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** Authentication in the console: setting it up, every kind of login, and the end of a session. */
@Tag("long")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class ConsoleSessionTest extends ConsoleFixture {

    private TestCertificate authority;

    @Override
    void configure(Server server) throws Exception {
        // The test's own token is not used while the tests with other members run.
        server.flags("--enable-v2", "--auth-token-ttl=3600");
        authority = TestCertificate.authority("root").selfSigned();
        Browser.installCertificate(
                directory, TestCertificate.leaf().subject("CN=reader").by(authority));
    }

    @Test
    @Order(1)
    void setsUpAccessAndTurnsAuthenticationOnWithoutLockingRootOut() throws Exception {
        data.put("/app/key", "first-value");
        data.v3("auth/user/add", Map.of("name", "root", "options", Map.of("no_password", true)));
        visit("keys?key=/app/key&watch=yes");
        browser.awaitText("#value", "first-value");
        String anonymous = browser.window();
        browser.openWindow(url("access"));
        browser.type("new-role", "reader" + ENTER);
        browser.click("reader");
        browser.clickOn("[name=scope] option:last-child");
        browser.click("Grant permission");
        browser.awaitText("main table", "all keys");
        browser.type("new-user", "ann");
        browser.type("new-password", "secret" + ENTER);
        browser.click("ann");
        browser.type("role", "reader" + ENTER);
        browser.awaitText("main", "Revoke role");
        browser.type("root-password", "x".repeat(73));
        browser.type("root-password-again", "x".repeat(73) + ENTER);
        browser.awaitText("main", "A password has at most 72 bytes.");
        browser.type("root-password", "secret");
        browser.type("root-password-again", "secert" + ENTER);
        browser.awaitText("main", "The two passwords differ.");
        browser.screenshot("access-off");
        browser.type("root-password-again", "secret" + ENTER);
        browser.click("Turn authentication on");
        browser.awaitText("#user", "root");
        browser.awaitText("main", "Authentication is on.");
        data.logIn();
        assertThat(data.readWith(data.tokenOf("ann")).body()).contains(base64("first-value"));

        browser.switchTo(anonymous);
        browser.awaitText("dialog", "Log in");
        assertThat(browser.markup()).doesNotContain("first-value", "/app/key");
    }

    @Test
    void aLogoutEndsTheSessionOfEveryTabAndItsToken() throws Exception {
        data.put("/app/key", "before-logout");
        logIn(url("keys?key=/app/key"), "root", "secret");
        String first = browser.window();
        String token = token();
        String opened = browser.openWindow(url("keys?key=/app/key"));
        browser.click("Edit");
        browser.type("value", "draft");
        String separate = browser.openWindow(url("keys?key=/app/key"));
        logIn(url("keys?key=/app/key"), "ann", "secret");
        String other = token();
        var watch = Http.CLIENT.send(
                Http.request(
                        "POST",
                        member.endpoint() + "/v3/watch",
                        "{\"create_request\": {\"key\": \"eA==\"}}",
                        "Authorization",
                        token),
                HttpResponse.BodyHandlers.ofLines());

        browser.switchTo(first);
        browser.click("Log out");
        for (String window : List.of(first, separate, opened)) {
            browser.switchTo(window);
            browser.awaitText("dialog", "Log in");
            assertThat(browser.markup()).doesNotContain("before-logout", "draft");
        }
        assertThat(data.readWith(token).body()).contains("invalid auth token");
        assertThat(data.readWith(other).body()).contains("invalid auth token");
        assertThat(CompletableFuture.supplyAsync(() -> watch.body().toList()).get(1, TimeUnit.MINUTES))
                .last()
                .asString()
                .contains("the login has expired");
        assertThat(data.get("/app/key")).as("with another token of root").isEqualTo("before-logout");

        browser.awaitText("dialog", "Your unsaved edit is kept.");
        browser.screenshot("logged-out");
        browser.logIn("root", "secret");
        browser.click("Save");
        browser.awaitText("#value", "draft");
    }

    @Test
    void aWithdrawnPermissionAndADeletedUserLeaveNoDataOnThePage() throws Exception {
        addUser("leaver", "READ");
        logIn(url("keys?key=/app/key&history=yes&watch=yes&under=/app/"), "leaver", "secret");
        browser.awaitText("main", "Watching.");
        data.put("/app/key", "while-permitted");
        browser.awaitText("#value", "while-permitted");
        browser.awaitText("#events", "while-permitted");

        data.v3("auth/user/revoke", Map.of("name", "leaver", "role", "leaver"));
        data.put("/app/key", "afterwards");
        browser.awaitText("#detail", "Refused");
        patiently().untilAsserted(() -> assertThat(browser.markup()).doesNotContain("while-permitted"));
        assertThat(browser.markup()).doesNotContain("afterwards");

        data.v3("auth/user/grant", Map.of("user", "leaver", "role", "leaver"));
        browser.awaitText("#value", "afterwards");
        data.v3("auth/user/delete", Map.of("name", "leaver"));
        browser.awaitText("dialog", "Your session has ended.");
        assertThat(browser.markup()).doesNotContain("afterwards", "/app/key");
    }

    @Test
    void aWriteOnlyUserCreatesAKey() throws Exception {
        addUser("writer", "WRITE");
        logIn(url("keys?new=yes"), "writer", "secret");
        browser.type("new-key", "/app/dropped");
        browser.type("value", "in the box");
        browser.click("Create key");
        browser.click("Write key");
        browser.awaitText("#detail", "Wrote /app/dropped.");
        assertThat(data.get("/app/dropped")).isEqualTo("in the box");
    }

    @Test
    void onlyRootReachesTheV2Tree() throws Exception {
        Http.send("PUT", member.endpoint() + "/v2/keys/old?value=legacy", "");
        addUser("tenant", "READWRITE");
        logIn(url("keys?v2=/old"), "tenant", "secret");
        browser.awaitText("#detail", "Refused");
        assertThat(browser.markup()).doesNotContain("legacy", "v2 tree");
        String route = member.endpoint() + "/console/api/v2/keys/old";
        for (String method : List.of("GET", "PUT", "DELETE")) {
            assertThat(Http.send(method, route, "", "Authorization", token()).statusCode())
                    .isEqualTo(403);
            assertThat(Http.send(method, route, "").statusCode()).isEqualTo(401);
        }
        logIn(url("keys?v2=/old"), "root", "secret");
        browser.awaitText("#value", "legacy");
    }

    @Test
    void theLoginDialogGoesWhenAuthenticationIsTurnedOff() throws Exception {
        logIn(url("keys"), "root", "secret");
        browser.click("Log out");
        browser.awaitText("dialog", "Log in");
        data.v3("auth/disable", Map.of());
        try {
            browser.awaitText("#user", "Authentication is off");
            browser.awaitText("#tree", "/app/");
            assertThat(browser.text("dialog")).isEmpty();
        } finally {
            data.v3("auth/enable", Map.of());
            data.logIn();
        }
    }

    @Test
    void logsInAndOutOverTlsWithAJwtAndWithOpenIdConnect() throws Exception {
        String secure = "https://127.0.0.1:" + Ports.free();
        Path key = Files.writeString(directory.resolve("jwt.key"), "a secret of at least thirty-two bytes");
        try (MockIssuer issuer = new MockIssuer();
                Server signing = issuer.trustedBy(newMember("signing"))) {
            signing.flags("--listen-client-urls=" + signing.endpoint() + "," + secure, "--auto-tls")
                    .flags("--auth-token=jwt,sign-method=HS256,ttl=1h,priv-key=" + key)
                    .startReady();
            ConsoleData own = new ConsoleData(signing);
            own.v3("auth/user/add", Map.of("name", "alice", "options", Map.of("no_password", true)));
            own.enableAuth();
            own.v3("auth/user/grant", Map.of("user", "alice", "role", "reader"));
            own.logIn();
            signing.awaitLine("fetched the keys of an OIDC issuer");
            List<String> ended = new ArrayList<>();
            String issued = issuer.token("alice");
            for (var login : Map.of("reader", "secret", "alice", issued).entrySet()) {
                logIn(secure + "/console/#keys?key=/app/key", login.getKey(), login.getValue());
                own.put("/app/key", "for " + login.getKey());
                browser.awaitText("#value", "for " + login.getKey());
                String token = token();
                assertThat(token).startsWith("ey");
                assertThat(own.readWith(token).statusCode()).isEqualTo(200);
                browser.click("Log out");
                browser.awaitText("dialog", "Log in");
                assertThat(own.readWith(token).body()).contains("invalid auth token");
                ended.add(token);
            }

            browser.logIn("alice", issued);
            browser.awaitText("dialog", "A logout has ended this token.");
            browser.logIn("root", "secret");
            browser.awaitText("#value", "for ");
            String kept = token();
            signing.restart();
            patiently().until(() -> own.readWith(issuer.token("alice")).statusCode() == 200);
            assertThat(own.readWith(kept).statusCode()).isEqualTo(200);
            for (String token : ended) {
                assertThat(own.readWith(token).body()).as("after a restart").contains("invalid auth token");
            }

            own.v3("auth/role/add", Map.of("name", "another"));
            browser.awaitText("dialog", "A JWT ends with each change of users or roles.");
        }
    }

    @Test
    void logsInByAClientCertificateAndListsTheMembersOwnThatIsNearItsEnd() throws Exception {
        String secure = "https://127.0.0.1:" + Ports.free();
        TestCertificate own = TestCertificate.leaf().days(-100, 2).by(authority);
        try (Server checking = newMember("checking")) {
            checking.flags(
                            "--listen-client-urls=" + checking.endpoint() + "," + secure,
                            "--client-cert-auth",
                            "--cert-file=" + Files.writeString(directory.resolve("own.pem"), own.chainPem()),
                            "--key-file=" + Files.writeString(directory.resolve("own-key.pem"), own.keyPem()),
                            "--trusted-ca-file=" + Files.writeString(directory.resolve("ca.pem"), authority.chainPem()))
                    .startReady();
            ConsoleData its = new ConsoleData(checking);
            its.enableAuth();
            browser.open(secure + "/console/#keys?key=/app/key&watch=yes&under=/app/");
            browser.awaitText("#user", "reader");
            browser.awaitText("main", "Watching.");
            its.put("/app/key", "by certificate");
            browser.awaitText("#value", "by certificate");
            browser.awaitText("#events", "by certificate");
            browser.click("Cluster");
            browser.awaitText("#health", "--cert-file");
            assertThat(browser.text("body")).doesNotContain("Healthy.", "Log out");

            logsInByAPasswordBesideTheCertificate(checking, its, secure);
        }
    }

    private void logsInByAPasswordBesideTheCertificate(Server checking, ConsoleData its, String secure)
            throws Exception {
        browser.open(secure + "/console/#space?measure=yes");
        browser.awaitText("#usage", "/app/");
        its.v3("auth/user/delete", Map.of("name", "reader"));
        browser.awaitNoText("#usage", "/app/");

        browser.open(secure + "/console/#keys?key=/app/key");
        browser.awaitText("#detail", "Refused");
        browser.click("Log in");
        browser.awaitText("dialog", "Your client certificate names the user reader.");
        browser.screenshot("certificate");
        browser.logIn("root", "secret");
        browser.awaitText("#user", "root");
        browser.click("Edit");
        browser.type("value", "draft of root");

        Http.send("POST", checking.endpoint() + "/console/api/logout", "", "Authorization", token());
        browser.awaitText("dialog", "Your unsaved edit is kept.");
        // The member accepts the certificate at each heartbeat, which must not end the dialog.
        patiently()
                .during(Duration.ofSeconds(3))
                .until(() -> browser.text("dialog").contains("is kept"));
        browser.logIn("root", "secret");
        browser.click("Save");
        browser.awaitText("#value", "draft of root");
    }

    /** With a role of the same name, which has a permission on {@code /app/}. */
    private void addUser(String name, String access) throws Exception {
        data.v3("auth/user/add", Map.of("name", name, "password", "secret"));
        data.v3("auth/role/add", Map.of("name", name));
        data.v3("auth/user/grant", Map.of("user", name, "role", name));
        Map<String, ?> permission = Map.of("permType", access, "key", base64("/app/"), "range_end", base64("/app0"));
        data.v3("auth/role/grant", Map.<String, Object>of("name", name, "perm", permission));
    }

    private void logIn(String address, String name, String password) throws Exception {
        browser.open(address.replaceFirst("/console/.*", "/version"));
        browser.script("sessionStorage.clear()");
        browser.open(address);
        browser.logIn(name, password);
        browser.awaitText("#user", name);
    }

    private String token() throws Exception {
        return browser.script("return sessionStorage.getItem('/console/ token')")
                .getAsString();
    }
}
