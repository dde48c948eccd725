package dev.quoin.launcher.update;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.operations.AdminSocketAddress;
import dev.quoin.launcher.flags.Refusal;
import dev.quoin.settings.update.FallbackJars;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class InterruptedChangesTest {
    @TempDir
    Path data;

    private final List<String> warnings = new ArrayList<>();

    @Test
    void aSecondProcessDoesNotUndoTheDeploymentOfARunningMember() throws IOException {
        Path jar = deployJar();
        try (ServerSocketChannel _ = adminSocket()) {
            assertThatThrownBy(() -> InterruptedChanges.settle(data, warnings::add))
                    .isInstanceOf(Refusal.class)
                    .hasMessageContaining("another process");
        }
        assertThat(jar).exists();
        assertThat(new FallbackJars(data).file()).exists();
    }

    @Test
    void theSocketOfAKilledMemberDoesNotKeepItsDeploymentFromBeingUndone() throws IOException, Refusal {
        Path jar = deployJar();
        adminSocket().close();
        assertThat(data.resolve(AdminSocketAddress.NAME)).exists();
        InterruptedChanges.settle(data, warnings::add);
        assertThat(jar).doesNotExist();
        assertThat(warnings).singleElement().asString().contains("during a deployment");
    }

    @Test
    void aRunningMemberThatChangesNothingIsNoReasonToRefuse() throws IOException, Refusal {
        try (ServerSocketChannel _ = adminSocket()) {
            InterruptedChanges.settle(data, warnings::add);
        }
        assertThat(warnings).isEmpty();
    }

    private Path deployJar() throws IOException {
        Path jar = Files.writeString(data.resolve("new.jar"), "on trial");
        new FallbackJars(data).write(Map.of(jar, Optional.empty()));
        return jar;
    }

    private ServerSocketChannel adminSocket() throws IOException {
        return ServerSocketChannel.open(StandardProtocolFamily.UNIX)
                .bind(UnixDomainSocketAddress.of(data.resolve(AdminSocketAddress.NAME)));
    }
}
