package dev.quoin.backend.rocksdb;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.DamagedStoreException;
import dev.quoin.api.backend.NoSpaceException;
import dev.quoin.os.SystemErrors;
import java.io.IOException;
import java.util.stream.Stream;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** Translates RocksDB's errors. The kind decides whether the member rebuilds its store, or stops and leaves the files alone. */
final class Failures {

    private Failures() {}

    static BackendException of(String what, RocksDBException e) {
        Status status = e.getStatus();
        String message = what + ": " + e.getMessage();
        if (SystemErrors.isDiskFull(e) || (status != null && status.getSubCode() == Status.SubCode.NoSpace)) {
            return new NoSpaceException(what + ": no space left on the disk", e);
        }
        // The Java API has no codes for a missing file or column family.
        boolean lost = Stream.of("No such file", "does not exist", "Column family not found")
                .anyMatch(message::contains);
        if (lost || is(e, Status.Code.Corruption)) {
            return DamagedStoreException.classify(message, e);
        }
        return new BackendException(message, new IOException(e.getMessage(), e));
    }

    static boolean is(RocksDBException e, Status.Code code) {
        return e.getStatus() != null && e.getStatus().getCode() == code;
    }
}
