package dev.quoin.backend.buffer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.backend.Backend;
import dev.quoin.backend.HeapEngine;
import dev.quoin.backend.directory.OpenEngine;
import dev.quoin.backend.size.MeasuredBackend;
import java.lang.reflect.Proxy;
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
        Backend engine = factory.open(directory);
        Backend failing = (Backend) Proxy.newProxyInstance(
                Backend.class.getClassLoader(), new Class<?>[] {Backend.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("close")) {
                        throw new IllegalStateException("injected");
                    }
                    return method.invoke(engine, arguments);
                });
        AtomicBoolean removed = new AtomicBoolean();
        RetiredEngines retired = new RetiredEngines();
        retired.add(new OpenEngine(factory, MeasuredBackend.wrap(failing), "old"), () -> removed.set(true));
        retired.closeAll();
        assertThat(removed).isTrue();
    }
}
