package dev.quoin.exam;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.ops4j.pax.exam.CoreOptions;
import org.ops4j.pax.exam.Option;
import org.ops4j.pax.exam.TestContainer;
import org.ops4j.pax.exam.karaf.container.internal.KarafTestContainer;
import org.ops4j.pax.exam.karaf.options.KarafDistributionConfigurationOption;
import org.ops4j.pax.exam.nat.internal.NativeTestContainer;
import org.ops4j.pax.exam.spi.DefaultExamSystem;

final class QuoinContainerFactoryTest {
    @TempDir
    Path directory;

    @Test
    void aConfigurationWithoutQuoinGetsPaxExamsOwnContainer() throws IOException {
        assertThat(containers(CoreOptions.cleanCaches())).singleElement().isInstanceOf(NativeTestContainer.class);
        assertThat(containers(new KarafDistributionConfigurationOption().frameworkUrl("file:karaf.zip")))
                .singleElement()
                .isInstanceOf(KarafTestContainer.class);
    }

    private TestContainer[] containers(Option option) throws IOException {
        Option[] options = {option, CoreOptions.workingDirectory(directory.toString())};
        return new QuoinContainerFactory().create(DefaultExamSystem.create(options));
    }
}
