/**
 * Encryption at rest: a wrapper of the disk for the member's own files, and a wrapper of every storage engine for the store.
 *
 * <p>Start reading at {@code Encryption}. The bundle's {@code FORMAT.md} describes the files and the records.
 */
@NullMarked
package dev.quoin.encryption;

import org.jspecify.annotations.NullMarked;
