package dev.quoin.archiver.store;

import com.google.common.base.Strings;

/**
 * The archiver that has written a manifest.
 *
 * @param number rises each time an archiver takes over a bucket, and is in the names of that archiver's files
 * @param id random, since two archivers may try to take the same number; empty until one has taken over
 * @param key the ID of the public key with which it encrypts; empty if it does not
 * @param quiet whether it goes on following the cluster without recording the time that passes while the cluster is idle
 */
public record Writer(int number, String id, String key, boolean quiet) {

    static final Writer NONE = new Writer(0, "", "", false);

    public Writer {
        // Gson passes null for a field that is missing.
        id = Strings.nullToEmpty(id);
        key = Strings.nullToEmpty(key);
    }

    public Writer successor(String newId) {
        return new Writer(number + 1, newId, key, false);
    }

    public Writer with(String newKey, boolean nowQuiet) {
        return new Writer(number, id, newKey, nowQuiet);
    }
}
