package dev.quoin.compat.cluster;

import static dev.quoin.compat.cluster.Browser.ENTER;
import static dev.quoin.compat.cluster.Browser.patiently;
import static dev.quoin.compat.cluster.ConsoleData.base64;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.Server;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The console loses no edit, no version that the user has not seen, and no lease. */
@Tag("long")
final class ConsoleEditsTest extends ConsoleFixture {

    @Override
    void configure(Server server) {
        server.flags("--enable-v2");
    }

    @Test
    void asksBeforeItDropsAnEdit() throws Exception {
        data.put("/drafts/one", "first");
        data.put("/drafts/two", "second");
        visit("keys?key=/drafts/one");
        browser.click("Edit");
        browser.type("value", "draft");
        for (String control : List.of("Delete", "two", "Edit", "Copy", "Leases")) {
            browser.click(control);
            browser.awaitText("dialog", control.equals("Delete") ? "Delete key?" : "Discard edit?");
            browser.click("Cancel");
            browser.awaitNoText("body", "Cancel");
            assertThat(browser.value("value")).as("after %s", control).isEqualTo("draft");
            assertThat(browser.script("return location.hash").getAsString()).isEqualTo("#keys?key=/drafts/one");
        }
        browser.click("History");
        browser.awaitText("#history", "version 1");
        assertThat(browser.value("value")).isEqualTo("draft");
        String mayLeave = "return dispatchEvent(new Event('beforeunload', {cancelable: true}))";
        assertThat(browser.script(mayLeave).getAsBoolean()).isFalse();

        browser.click("two");
        browser.click("Discard edit");
        browser.awaitText("#value", "second");
        assertThat(browser.script(mayLeave).getAsBoolean()).isTrue();
    }

    @Test
    void keepsAnEditAfterAConflictAndShowsWhatItWouldOverwrite() throws Exception {
        data.put("/conflict", "first");
        visit("keys?key=/conflict");
        browser.click("Edit");
        browser.type("value", "mine");
        data.put("/conflict", "theirs");
        browser.awaitText("#value", "theirs");
        browser.click("Save");
        browser.awaitText("dialog", "This replaces:", "theirs");
        browser.screenshot("overwrite");
        data.put("/conflict", "unseen");
        browser.click("Overwrite");
        browser.awaitText("#detail", "someone else has changed this key", "unseen");
        assertThat(data.get("/conflict")).isEqualTo("unseen");

        browser.click("Save");
        browser.click("Overwrite");
        browser.awaitText("#value", "mine");
    }

    @Test
    void importsNoLeasedKeyAndDetachesNoLease() throws Exception {
        data.lease(1, "/app/lock");
        data.put("/app/color", "green");
        data.put("/outside", "");
        visit("keys");
        browser.type("prefix", "/app/");
        browser.click("Export");
        browser.awaitText("#outcome", "Exported 2 keys");
        Path file = directory.resolve("keys.json");
        patiently().until(() -> Files.exists(file) && Files.size(file) > 0);
        data.v3("lease/revoke", Map.of("ID", 1));
        data.lease(2, "/app/color");

        browser.upload("import", file);
        browser.awaitText("dialog", "Left out: 1 key with a lease");
        browser.clickOn("dialog option:last-child");
        browser.click("Import 1 key");
        browser.awaitText("#outcome", "Imported 1 key", "Left out: 1 key");
        assertThat(data.find("/app/lock")).isEmpty();
        assertThat(data.get("/app/color")).isEqualTo("green");
        assertThat(data.find("/app/color").orElseThrow().get("lease").getAsInt())
                .isEqualTo(2);
    }

    @Test
    void restoresADeletedKeyFromItsHistory() throws Exception {
        data.put("/deleted", "one");
        data.put("/deleted", "two");
        data.v3("kv/deleterange", Map.of("key", base64("/deleted")));
        visit("keys?key=/deleted");
        browser.click("History");
        browser.awaitText("#history", "Deleted at revision", "version 2", "version 1 (created)");
        browser.clickOn("#history summary");
        browser.click("Restore this version");
        browser.click("Restore");
        browser.awaitText("#value", "two");
    }

    @Test
    void bringsNoKeyBackWhoseLeaseHasEnded() throws Exception {
        data.lease(3, "/holder");
        visit("keys?key=/holder&history=yes");
        browser.click("Edit");
        browser.type("value", "late");
        data.v3("lease/revoke", Map.of("ID", 3));
        browser.awaitText("#detail", "This key does not exist.", "Deleted at revision");
        browser.click("Save");
        browser.click("Create again");
        browser.awaitText("#detail", "this key had a lease, which has ended");
        browser.click("Discard");
        browser.awaitNoText("#detail", "which has ended");

        browser.clickOn("#history summary");
        browser.click("Restore this version");
        browser.click("Restore");
        browser.awaitText("#detail", "this key had a lease, which has ended");
        assertThat(data.find("/holder")).isEmpty();
    }

    @Test
    void editsAValueWithCrlfAsTextInBothTrees() throws Exception {
        data.put("/crlf", "a\r\nb\r\n");
        Http.send("PUT", member.endpoint() + "/v2/keys/cr%20lf?value=a%0D%0Ab%0D%0A", "");
        for (String view : List.of("keys?key=/crlf", "keys?v2=/cr+lf")) {
            visit(view);
            browser.awaitText("#detail", view.contains("v2") ? "modified at index" : "version 1");
            browser.click("Edit");
            assertThat(browser.value("value")).isEqualTo("a\nb\n");
            browser.type("value", "c" + ENTER + "d");
            browser.click("Save");
            browser.awaitText("#detail", "Saved.");
        }
        assertThat(data.get("/crlf")).isEqualTo("c\r\nd");
        assertThat(Http.get(member.endpoint() + "/v2/keys/cr%20lf")).contains("\"c\\r\\nd\"");
    }
}
