package dev.quoin.backend.contract;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendFactory;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.backend.engine.Examination;
import dev.quoin.backend.engine.GuardedFactory;
import dev.quoin.env.LocalDisk;
import java.nio.file.Path;
import java.util.Random;

/** Runs the code with which a member checks an engine: the examination, the comparison of a copy, and the check of a reopened store. */
final class MemberChecks {

    private static final int TRANSACTIONS = 300;
    private static final int BATCH_OPERATIONS = 100;

    private MemberChecks() {}

    static void run(BackendFactory factory, Path directory) throws BackendException {
        Examination.run(new GuardedFactory(factory), new LocalDisk(), directory);
        Path snap = directory.resolve("snap");
        // A client chooses the name of a role, and the member must keep it within the engine's limit.
        byte[] role = BackendContract.bytes(new Random(1), 5_000);
        try (StateStore store = StoreFixture.open(factory, snap, BATCH_OPERATIONS)) {
            StoreTxn txn = store.begin();
            txn.put(Bucket.AUTH_ROLES, role, role);
            txn.end();
            for (long n = 1; n <= TRANSACTIONS; n++) {
                StoreFixture.write(store, n);
            }
            store.defragment(Long.MAX_VALUE, pairs -> {});
            assertHolds(store, role);
        }
        if (factory.durable()) {
            try (StateStore store = StoreFixture.open(factory, snap, BATCH_OPERATIONS)) {
                assertHolds(store, role);
            }
        }
    }

    private static void assertHolds(StateStore store, byte[] role) throws BackendException {
        assertThat(StoreFixture.last(store)).isEqualTo(TRANSACTIONS);
        assertThat(store.get(Bucket.AUTH_ROLES, role)).isEqualTo(role);
    }
}
