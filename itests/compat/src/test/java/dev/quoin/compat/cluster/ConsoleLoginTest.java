package dev.quoin.compat.cluster;

import static dev.quoin.compat.cluster.Browser.ENTER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.compat.MockIssuer;
import dev.quoin.itests.support.Server;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The web console in Chromium, with an issuer's token as the password. */
@Tag("long")
class ConsoleLoginTest {

    @Test
    void showsTheTokensUserAndAsksAgainWhenItExpires(@TempDir Path directory) throws Exception {
        try (MockIssuer issuer = new MockIssuer();
                Server member = issuer.trustedBy(Server.of(Server.Kind.QUOIN, directory.resolve("data")))
                        .alwaysEmbedded()
                        .flags("--enable-console", "--bcrypt-cost=4")
                        .startReady();
                Browser browser = new Browser(directory)) {
            member.print("user", "add", "root:r");
            member.print("user", "add", "alice", "--no-password");
            member.print("role", "add", "app");
            member.print("role", "grant-permission", "app", "read", "greeting");
            member.print("user", "grant-role", "alice", "app");
            member.print("put", "greeting", "hello");
            member.print("auth", "enable");
            member.awaitLine("fetched the keys of an OIDC issuer");

            browser.open(member.endpoint() + "/console/#keys");
            browser.type("user", "any");
            // The token is pasted, because on a busy machine it would expire while it is typed.
            browser.script(
                    "document.getElementsByName('password')[0].value = arguments[0]",
                    issuer.token("alice", Instant.now().plusSeconds(30)));
            browser.click("Log in");
            browser.awaitText("#user", "alice");
            browser.awaitText("main", "greeting");

            browser.awaitText("dialog", "Your session has ended");
            browser.type("password", issuer.token("alice") + ENTER);
            browser.awaitNoText("body", "Your session has ended");
            browser.awaitText("main", "greeting");
            assertThat(browser.errors()).isEmpty();
        }
    }
}
