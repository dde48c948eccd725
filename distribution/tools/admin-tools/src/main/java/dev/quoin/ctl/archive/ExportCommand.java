package dev.quoin.ctl.archive;

import dev.quoin.archiver.replay.Restorer;
import dev.quoin.archiver.replay.Scratch;
import dev.quoin.archiver.store.ArchiveFile;
import dev.quoin.archiver.store.ArchiveStore;
import dev.quoin.archiver.store.Manifest;
import dev.quoin.archiver.store.Point;
import dev.quoin.ctl.CommandException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "export",
        description = {
            "Writes a snapshot of the data at a point in time, for 'etcdutl snapshot restore'.",
            "The directory of FILE needs free space for three copies of the database."
        },
        mixinStandardHelpOptions = true)
final class ExportCommand extends DecryptingCommand {

    @ArgGroup(multiplicity = "1")
    private TargetOptions point = new TargetOptions();

    @Mixin
    private TimelineOption timeline = new TimelineOption();

    @Parameters(paramLabel = "FILE", description = "The snapshot file to write; an existing file is replaced.")
    private Path file = Path.of("");

    @Override
    int read(ArchiveStore store) throws IOException, CommandException {
        Path directory = file.toAbsolutePath().getParent();
        if (directory == null || !Files.isDirectory(directory) || (Files.exists(file) && !Files.isRegularFile(file))) {
            throw new CommandException(file + " must be a regular file in a directory that exists");
        }
        String name = file.getFileName().toString();
        if (name.equals("-")
                || name.equals(Manifest.NAME)
                || ArchiveFile.parse(name).isPresent()) {
            throw new CommandException(
                    "cannot export to '" + name + "'; give the name of a new file, such as snapshot.db");
        }
        try (Scratch scratch = new Scratch(directory)) {
            Point exported = new Restorer(store, keys(), scratch, this).export(target(point, timeline), file);
            print("Exported " + exported + " to " + file, fields(exported));
        }
        return 0;
    }
}
