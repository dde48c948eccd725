package dev.quoin.ctl.etcdutl;

import dev.quoin.ctl.CommandException;
import dev.quoin.ctl.Commands;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** A command that etcd's {@code etcdutl} has too: it reports errors in the same form, with the same exit codes. */
@Command(exitCodeOnInvalidInput = 1)
abstract class OfflineCommand implements Callable<Integer> {
    static final int ERROR = 1;
    static final int BAD_FEATURE = 4;
    static final int BAD_ARGUMENTS = 128;

    @Spec
    CommandSpec spec = CommandSpec.create();

    /** How long etcd waits for a lock. A directory that is in use is refused at once here. */
    @Option(names = "--timeout", hidden = true)
    String timeout = "";

    private int failureStatus = ERROR;
    private @Nullable Progress progress;

    abstract void run() throws IOException, CommandException;

    @Override
    public final Integer call() {
        try {
            run();
            progress().clear();
            return 0;
        } catch (IOException | CommandException e) {
            err().println("Error: " + Commands.message(e));
            return failureStatus;
        }
    }

    /** A failure with another exit code than 1, to be thrown. */
    final CommandException failure(int status, String message) {
        failureStatus = status;
        return new CommandException(message);
    }

    final PrintWriter out() {
        progress().clear();
        return spec.commandLine().getOut();
    }

    final PrintWriter err() {
        progress().clear();
        return spec.commandLine().getErr();
    }

    final Progress progress() {
        if (progress == null) {
            boolean terminal = root().environment.containsKey("QUOIN_TERMINAL");
            progress = terminal ? new Progress(spec.commandLine().getErr()) : Progress.hidden();
        }
        return progress;
    }

    /** The minor version of the etcd whose output is used. */
    final int level() throws CommandException {
        String level = root().environment.getOrDefault("QUOIN_ETCDCTL_LEVEL", "");
        if (!level.matches("(3\\.[3-7])?")) {
            throw new CommandException("QUOIN_ETCDCTL_LEVEL must be one of 3.3, 3.4, 3.5, 3.6 and 3.7");
        }
        return level.isEmpty() ? 5 : Integer.parseInt(level.substring("3.".length()));
    }

    /** An empty result in the format of {@code --write-out}. */
    final Report report() throws CommandException {
        String format = root().format;
        if (!Report.FORMATS.contains(format)) {
            throw failure(
                    BAD_FEATURE,
                    format.equals("protobuf")
                            ? "protobuf not supported as output format"
                            : "unsupported output format");
        }
        return new Report(format, level());
    }

    /** The one positional argument. */
    final Path file(List<Path> arguments) throws CommandException {
        if (arguments.size() != 1) {
            throw failure(BAD_ARGUMENTS, "snapshot " + spec.name() + " requires exactly one argument");
        }
        return arguments.get(0);
    }

    /** As in etcd, an empty value stands for the default. */
    static @Nullable Path optional(String path) {
        return path.isEmpty() ? null : Path.of(path);
    }

    private Etcdutl root() {
        return (Etcdutl) spec.root().userObject();
    }
}
