package dev.quoin.exam;

import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class KarafLaunchTest {
    @Test
    void theIncludedKarafIsRefusedOnJava25(@TempDir Path directory) {
        KarafLaunch launch = new KarafLaunch(QuoinOption.quoin(), directory, directory.resolve("data"), false);
        assertThatIllegalStateException().isThrownBy(launch::options).withMessageContaining("on Java 17 or 21");
    }

    @Test
    void aBundleCannotBeLeftOut(@TempDir Path directory) {
        QuoinOption quoin = QuoinOption.quoin().features("api-v3", "storage-memory", "-wal");
        KarafLaunch launch = new KarafLaunch(quoin, directory, directory.resolve("data"), true);
        assertThatIllegalArgumentException()
                .isThrownBy(launch::options)
                .withMessageContaining("-wal cannot leave out a bundle there");
    }
}
