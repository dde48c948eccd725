package dev.quoin.compat.cluster;

import static dev.quoin.itests.support.Server.Kind.QUOIN;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Release;
import dev.quoin.itests.support.Server;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** One member with the console, and one browser, which the tests of a class share. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ConsoleFixture {

    Path directory;
    Server member;
    ConsoleData data;
    Browser browser;
    private String firstWindow;

    /** Adds to the member's flags before it starts. */
    abstract void configure(Server server) throws Exception;

    @BeforeAll
    void startMemberAndBrowser(@TempDir Path temporary) throws Exception {
        directory = temporary;
        member = newMember("m1");
        configure(member);
        data = new ConsoleData(member.startReady());
        browser = new Browser(directory);
        browser.emulate(1200, 900, "light");
        firstWindow = browser.window();
    }

    Server newMember(String name) {
        return Server.of(QUOIN, directory.resolve(name))
                .named(name)
                .at(Release.INSTALLED)
                .alwaysEmbedded()
                .flags("--enable-console", "--bcrypt-cost=4");
    }

    @AfterEach
    void noScriptFailedAndNoPolicyWasViolated() throws Exception {
        browser.closeWindowsBut(firstWindow);
        browser.open("about:blank");
        assertThat(browser.errors()).isEmpty();
    }

    @AfterAll
    void stopMemberAndBrowser() {
        if (browser != null) {
            browser.close();
        }
        member.close();
    }

    String url(String view) {
        return member.endpoint() + "/console/#" + view;
    }

    void visit(String view) throws Exception {
        browser.open(url(view));
    }
}
