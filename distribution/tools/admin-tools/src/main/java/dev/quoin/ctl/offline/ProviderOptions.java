package dev.quoin.ctl.offline;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that configure a member's providers, as the member's flags do; a picocli mixin. */
public final class ProviderOptions {

    @Option(
            names = "--encryption-key-file",
            paramLabel = "FILE",
            defaultValue = "${env:ETCD_ENCRYPTION_KEY_FILE:-}",
            description = "The member's --encryption-key-file, if it has one (default: ETCD_ENCRYPTION_KEY_FILE).")
    private String keyFile = "";

    /** Returns a data directory, which need not exist, with the providers that its member would run on. */
    public OfflineMember member(Path dataDirectory, @Nullable Path walDirectory) throws IOException {
        return OfflineMember.at(dataDirectory, walDirectory).onProviders(new ProviderSearch(keyFile));
    }
}
