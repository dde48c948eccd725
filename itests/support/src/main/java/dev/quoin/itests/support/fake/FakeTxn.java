package dev.quoin.itests.support.fake;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.StoreTxn;

/** A transaction that holds its writes in memory, and cannot drop them. */
public interface FakeTxn extends StoreTxn {
    @Override
    default void spill() throws BackendException {}

    @Override
    default void abort(Throwable cause) {
        end();
    }
}
