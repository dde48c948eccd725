package dev.quoin.backend.buffer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.backend.HeapEngine;
import dev.quoin.backend.directory.StoreDirectory;
import dev.quoin.backend.engine.GuardedFactory;
import dev.quoin.env.LocalDisk;
import dev.quoin.itests.support.CarelessException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RetiredEnginesTest {

    @Test
    void theStoreClosesAfterAReplacedEngineHasThrown(@TempDir Path directory) throws Exception {
        HeapEngine factory = new HeapEngine("heap", false);
        factory.afterClose = CarelessException::raise;
        AtomicBoolean removed = new AtomicBoolean();
        RetiredEngines retired = new RetiredEngines();
        retired.add(
                new StoreDirectory(new LocalDisk(), directory).open(GuardedFactory.trusted(factory), "old"),
                () -> removed.set(true));
        retired.closeAll();
        assertThat(removed).isTrue();
    }
}
