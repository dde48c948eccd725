package dev.quoin.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.NoSpaceException;
import dev.quoin.api.backend.StoreInUseException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class FatalTextTest {

    @Test
    void namesTheWayBackAfterAFailureOfTheEngine() {
        assertThat(FatalText.of(new IllegalStateException("cannot apply", new BackendException("out of order"))))
                .startsWith("cannot apply")
                .contains("move <data-dir>/member/snap/backend away");
    }

    @Test
    void doesNotNameItWhereAnotherEngineWouldNotHelp() {
        assertThat(List.of(
                        new IOException("cannot sync the WAL"),
                        new StoreInUseException(Path.of("store")),
                        new BackendException("failed", new NoSpaceException("full", new IOException())),
                        new BackendException("failed", new AccessDeniedException("store"))))
                .allSatisfy(failure -> assertThat(FatalText.of(failure)).isEqualTo(failure.getMessage()));
    }
}
