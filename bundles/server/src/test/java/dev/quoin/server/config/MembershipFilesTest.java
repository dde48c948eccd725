package dev.quoin.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.common.datadir.DataLayout;
import dev.quoin.env.fixture.CrashableDisk;
import dev.quoin.server.config.MembershipFiles.Departure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class MembershipFilesTest {
    private static final DataDirectory DIRECTORY = DataDirectory.of(Path.of("/a"), "");

    private final CrashableDisk disk = new CrashableDisk();
    private final MembershipFiles files = new MembershipFiles(DIRECTORY, disk);

    @BeforeEach
    void createDirectories() throws IOException {
        disk.createDirectories(DIRECTORY.snap());
    }

    @Test
    void onlyAMemberThatWasLeavingHasLeft() throws IOException {
        for (String state : List.of(DataLayout.LEAVING, "", DataLayout.LEFT)) {
            files.recordLeaving(state);
        }
        assertThat(files.departure()).isEqualTo(Departure.NONE);

        files.recordLeaving(DataLayout.LEAVING);
        files.recordLeaving(DataLayout.LEFT);
        assertThat(files.departure()).isEqualTo(Departure.LEFT);
    }

    @Test
    void leavingDoesNotReplaceAnotherReason() throws IOException {
        files.setObsolete(DataLayout.GIVEN_UP);
        for (String state : List.of(DataLayout.LEAVING, "", DataLayout.LEFT)) {
            files.recordLeaving(state);
            assertThat(files.departure()).isEqualTo(Departure.GIVEN_UP);
        }
    }
}
