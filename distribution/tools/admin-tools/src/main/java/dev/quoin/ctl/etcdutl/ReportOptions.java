package dev.quoin.ctl.etcdutl;

import dev.quoin.api.wal.WalException;
import dev.quoin.ctl.CommandException;
import dev.quoin.ctl.TemporaryDirectory;
import dev.quoin.ctl.offline.OfflineMember;
import dev.quoin.ctl.offline.ProviderOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options with which a command that only reports reads a snapshot or a data directory; a picocli mixin. */
public final class ReportOptions {

    @Option(names = "--wal-dir", paramLabel = "DIR", description = "The member's --wal-dir, if it has one.")
    private @Nullable Path wal;

    @Mixin
    private ProviderOptions providers = new ProviderOptions();

    /**
     * Opens a bbolt file, or a data directory with the writes in its WAL. If the WAL is damaged or known to be lost, it opens the
     * store alone, and says so. The result has a database.
     */
    StoredState open(Path path, Consumer<String> warnings) throws IOException, CommandException {
        if (wal != null && (Databases.dataDirectoryOf(path).isEmpty() || !Files.isDirectory(wal))) {
            throw new CommandException("--wal-dir must be a directory, and FILE a member's data directory");
        }
        OfflineMember member = Databases.readerOf(path, wal, providers);
        if (wal == null && !Files.isDirectory(path) && !Databases.isQuoin(member)) {
            return Databases.openWithoutLog(path, member);
        }
        String problem = "there is no WAL in " + member.walDirectory();
        if (!member.walSegments().isEmpty()) {
            try {
                return new LatestData(member, ReportOptions::temporaryDirectory, warnings).open();
            } catch (WalException e) {
                problem = String.valueOf(e.getMessage());
            }
        } else if (wal == null && Databases.isQuoin(member)) {
            throw new CommandException(problem + ", and the store may lack acknowledged writes: give the member's"
                    + " --wal-dir, or an empty directory if the WAL is lost");
        }
        StoredState state = Databases.openWithoutLog(path, member);
        warnings.accept("Warning: the result may lack the member's last writes, because " + problem);
        return state;
    }

    private static Path temporaryDirectory() throws IOException {
        return Files.createTempDirectory(TemporaryDirectory.require(), "quoin-replay-");
    }
}
