package dev.quoin.api.backend;

import java.nio.file.Path;

/**
 * A copy of a store's files.
 *
 * @param directory a directory that contains only these files, already synced to disk
 * @param format the {@link StoreFiles#format} of the original files
 */
public record CopiedFiles(Path directory, String format) {}
