package dev.quoin.mvcc.index;

import dev.quoin.api.backend.BackendException;

/** Looks up a put's create revision and version in the store. The index holds them only for the newest revision of a key. */
@FunctionalInterface
public interface StoredPast {

    /** Returns the create revision and version in the record of the put at this revision. */
    Origin of(long main, int sub) throws BackendException;

    /**
     * The create revision and version of a key at one of its puts.
     *
     * @param created the main revision that created the key
     * @param version the number of puts since then, including the first
     */
    record Origin(long created, long version) {}
}
