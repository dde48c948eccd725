package dev.quoin.ctl.archive;

import com.google.gson.Gson;
import dev.quoin.archiver.replay.Scratch;
import dev.quoin.archiver.store.ArchiveStore;
import dev.quoin.archiver.store.Point;
import dev.quoin.archiver.store.Steps;
import dev.quoin.ctl.CommandException;
import dev.quoin.ctl.TemporaryDirectory;
import dev.quoin.ctl.etcdutl.Progress;
import dev.quoin.shell.commands.QuoinCommand;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.LongConsumer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** A command that reads an archive. */
abstract class ReadingCommand implements Callable<Integer>, Steps {

    @Spec
    CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--from",
            required = true,
            paramLabel = "ARCHIVE",
            converter = Location.Converter.class,
            description = "The archive: " + Location.FORMS + ".")
    Location from = new Location("", null);

    private Progress progress = new Progress(null);

    /** Returns the exit status. */
    abstract int run(ArchiveStore store) throws IOException, CommandException;

    @Override
    public final Integer call() throws IOException, CommandException {
        // What the member's code logs during a replay is not news.
        System.setProperty("dev.quoin.log.level", "error");
        progress = new Progress(
                Boolean.getBoolean("quoin.terminal") ? spec.commandLine().getErr() : null);
        try (ArchiveStore store = from.open()) {
            return run(store);
        } finally {
            progress.clear();
            spec.commandLine().getOut().flush();
        }
    }

    @Override
    public final LongConsumer begin(String name, long total) {
        return progress.step(name, total);
    }

    @Override
    public final void warn(String message) {
        note("Warning: " + message);
    }

    /** Prints a line that is not part of the result. */
    final void note(String message) {
        progress.clear();
        spec.commandLine().getErr().println(message);
    }

    final void noteHeld(int timeline) {
        note("The cluster was restored, forced or created again after timeline " + timeline
                + ", whose last state is kept until 'quoin archive expire --drop-timeline=" + timeline + "'");
    }

    /** Shows how the time of an option was understood. */
    final void noteTime(String option, long time) {
        note("Taking " + option + " as " + Point.format(time));
    }

    /** Prints a result: the text, or with {@code --json} the fields on one line. */
    final void print(String text, Map<String, ?> fields) {
        progress.clear();
        spec.commandLine().getOut().println(isJson() ? new Gson().toJson(new TreeMap<>(fields)) : text);
    }

    final boolean isJson() {
        return spec.root().userObject() instanceof QuoinCommand quoin && quoin.isJson();
    }

    static Map<String, ?> fields(Point point) {
        return new TreeMap<>(
                Map.of("revision", point.revision(), "index", point.index(), "time", Point.format(point.time())));
    }

    /** For a copy of the database. */
    static Scratch scratch() throws IOException {
        return new Scratch(TemporaryDirectory.require());
    }
}
