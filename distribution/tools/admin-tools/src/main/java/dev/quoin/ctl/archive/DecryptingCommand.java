package dev.quoin.ctl.archive;

import dev.quoin.archiver.encryption.PrivateKeys;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** A command that reads the content of bases and segments. */
abstract class DecryptingCommand extends ReadOnlyCommand {

    @Option(
            names = "--private-key",
            paramLabel = "FILE",
            description = "Private key file from 'archive keygen'; required to read an encrypted archive.")
    private @Nullable Path privateKey;

    final PrivateKeys keys() throws IOException {
        return privateKey == null ? PrivateKeys.NONE : KeyFiles.privateKeys(privateKey);
    }
}
