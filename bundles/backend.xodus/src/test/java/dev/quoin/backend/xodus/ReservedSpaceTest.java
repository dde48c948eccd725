package dev.quoin.backend.xodus;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.Durability;
import dev.quoin.api.env.Disk;
import dev.quoin.backend.contract.ContractBatch;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReservedSpaceTest {

    @Test
    void theDiskCanRepeatEveryWrite(@TempDir Path directory) throws IOException {
        AtomicLong announced = new AtomicLong();
        InvocationHandler writesTwice = (disk, withReservedSpace, arguments) -> {
            announced.addAndGet((Long) arguments[1]);
            ((Disk.Write) arguments[2]).run();
            ((Disk.Write) arguments[2]).run();
            return null;
        };
        XodusFactory factory = new XodusFactory();
        factory.disk =
                (Disk) Proxy.newProxyInstance(Disk.class.getClassLoader(), new Class<?>[] {Disk.class}, writesTwice);
        byte[] key = {1};
        byte[] value = new byte[20_000];
        new Random(1).nextBytes(value);
        try (Backend store = factory.open(directory)) {
            store.apply(new ContractBatch().put(Bucket.KEY, key, value), Durability.SYNCED);
        }
        assertThat(announced).hasValueGreaterThan(value.length);
        try (Backend store = new XodusFactory().open(directory);
                BackendSnapshot stored = store.snapshot()) {
            assertThat(stored.get(Bucket.KEY, key)).isEqualTo(value);
        }
    }
}
