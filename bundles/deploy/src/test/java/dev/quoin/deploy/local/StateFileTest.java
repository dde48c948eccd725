package dev.quoin.deploy.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.deploy.format.Content;
import dev.quoin.deploy.format.Outcome;
import dev.quoin.deploy.format.SignedDeployment;
import dev.quoin.deploy.format.TrialSettings;
import dev.quoin.deploy.rollout.LocalState;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StateFileTest {
    private static final LocalState ACCEPTED = new LocalState(
            new SignedDeployment("document", "signature"),
            Outcome.ROLLING,
            "",
            true,
            Content.EMPTY,
            7,
            LocalState.NEW.intent(),
            LocalState.NEW.undo());

    private final Services services = new Services(() -> false);

    @TempDir
    Path directory;

    @Test
    void aRestartFindsWhatWasSaved() throws Exception {
        new StateFile(directory, services).save(ACCEPTED);
        assertThat(new StateFile(directory, services).get()).isEqualTo(ACCEPTED);
    }

    @Test
    void aDamagedFileIsNotMistakenForThatOfANewMember() throws Exception {
        Files.writeString(directory.resolve("state.json"), "{}");
        assertThatThrownBy(() -> new StateFile(directory, services)).hasMessageContaining("if it is damaged");
    }

    @Test
    void aStoppedBundleCannotOverwriteItsSuccessorsState() throws Exception {
        StateFile file = new StateFile(directory, services);
        services.stop();
        assertThatThrownBy(() -> file.save(ACCEPTED)).isInstanceOf(CancellationException.class);
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void readsTheFileAndTheDocumentOfRelease110() throws Exception {
        String content = "{'bundles':[],'configurations':{},'requiredFilters':[],'engine':'mvstore'}";
        String document =
                "{'format':1,'purpose':'APPLY','cluster':'c','serial':2,'content':C_,'previous':C_,'previousEngine':'','members':['a']}";
        String state =
                "{'signed':{'document':'D_','signature':'s'},'outcome':'ROLLING','failure':'','joined':true,'running':C_,'applied':1,"
                        + "'intent':{'open':true,'target':C_,'managed':[],'broken':[],'step':'s','attempts':1},'undo':{'serial':2,'content':C_}}";
        Files.writeString(
                directory.resolve("state.json"),
                state.replace("D_", document.replace("C_", content).replace("'", "\\'"))
                        .replace("C_", content)
                        .replace('\'', '"'));

        LocalState read = new StateFile(directory, services).get();

        assertThat(read.intent().turn().process()).isEmpty();
        assertThat(read.signed().read().trial()).isEqualTo(TrialSettings.DEFAULT);
        assertThat(read.signed().read().earlier()).isEmpty();
    }

    @Test
    void onlyTheOwnerCanEnterItsDirectory() throws Exception {
        Path created = directory.resolve("quoin.deploy");
        new StateFile(created, services).save(ACCEPTED);

        assertThat(Files.getPosixFilePermissions(created)).isEqualTo(PosixFilePermissions.fromString("rwx------"));
    }
}
