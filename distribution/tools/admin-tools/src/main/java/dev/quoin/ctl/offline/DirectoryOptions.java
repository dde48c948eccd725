package dev.quoin.ctl.offline;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that name a member's directories; a picocli mixin. */
public final class DirectoryOptions {
    @Option(names = "--data-dir", required = true, paramLabel = "DIR", description = "The member's --data-dir.")
    private Path data = Path.of("");

    @Option(names = "--wal-dir", paramLabel = "DIR", description = "The member's --wal-dir, if it has one.")
    private @Nullable Path wal;

    @Mixin
    private ProviderOptions providers = new ProviderOptions();

    public OfflineMember member() throws IOException {
        return providers.member(data, wal).keepingOwners();
    }
}
