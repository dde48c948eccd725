package dev.quoin.common.file;

import dev.quoin.os.FileOperations;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/**
 * Renames and deletes several files so that all of it happens or none, wherever the process is killed. The commit point is the atomic
 * write of a journal that lists the steps. Whoever uses the files next calls {@link #finish} first.
 *
 * <p>Each step takes a file away from a name at which it existed before the commit, and only a later step may fill that name again. So the
 * last step whose file is gone is the last one that was made.
 */
public final class FileChange {
    /** A step without a target deletes its file. */
    private record Step(Path file, @Nullable Path target) {
        void make() throws IOException {
            if (target == null) {
                FileOperations.delete(file);
            } else {
                FileOperations.rename(file, target);
                AtomicFile.syncDirectory(parent(target));
            }
            AtomicFile.syncDirectory(parent(file));
        }

        boolean hasFile() {
            return !Files.notExists(file, LinkOption.NOFOLLOW_LINKS);
        }
    }

    private final Path journal;
    private final List<Step> steps = new ArrayList<>();

    /** Begins a change without steps. Nothing happens before {@link #commit}. */
    public FileChange(Path journal) {
        this.journal = absolute(journal);
    }

    /** Adds the rename of a file or directory, if it exists. Its content and the target's directory must be durable by the commit. */
    public FileChange rename(Path file, Path target) {
        return add(new Step(absolute(file), absolute(target)));
    }

    /** Adds the deletion of a file, if it exists. */
    public FileChange delete(Path file) {
        return add(new Step(absolute(file), null));
    }

    private FileChange add(Step step) {
        if (step.hasFile()) {
            steps.add(step);
        }
        return this;
    }

    /** Makes the steps in their order. After a failure, the change is committed if and only if the journal exists. */
    public void commit() throws IOException {
        if (Files.exists(journal)) {
            throw new IOException("an earlier change in " + journal + " is unfinished; restart the member");
        }
        // One step is atomic without a journal, and so needs no free space.
        if (steps.size() > 1) {
            writeJournal();
        }
        makeFrom(0);
    }

    /** Makes the remaining steps of an interrupted change, and returns whether there was one. It may be interrupted in turn. */
    public static boolean finish(Path journal) throws IOException {
        if (!Files.exists(journal)) {
            return false;
        }
        FileChange change = new FileChange(journal);
        change.readJournal();
        int next = change.steps.size();
        while (next > 0 && change.steps.get(next - 1).hasFile()) {
            next--;
        }
        change.makeFrom(next);
        return true;
    }

    private void makeFrom(int first) throws IOException {
        for (Step step : steps.subList(first, steps.size())) {
            step.make();
        }
        if (FileOperations.delete(journal)) {
            AtomicFile.syncDirectory(parent(journal));
        }
    }

    private void writeJournal() throws IOException {
        Properties list = new Properties();
        for (int i = 0; i < steps.size(); i++) {
            Step step = steps.get(i);
            list.setProperty(i + ".file", name(step.file()));
            Path target = step.target();
            if (target != null) {
                list.setProperty(i + ".target", name(target));
            }
            // A file that a power failure took away would count as a step that was made.
            AtomicFile.syncDirectory(parent(step.file()));
        }
        AtomicFile.write(journal, part(journal), out -> list.store(Channels.newOutputStream(out), null));
        AtomicFile.syncDirectory(parent(journal));
    }

    /** Returns the file that a process leaves behind if it is killed just before the commit point. It has no effect. */
    public static Path part(Path journal) {
        return Path.of(journal + ".part");
    }

    /** Names a file relative to the journal where possible, so that the directory can be moved. */
    private String name(Path file) {
        Path directory = parent(journal);
        return (file.startsWith(directory) ? directory.relativize(file) : file).toString();
    }

    private void readJournal() throws IOException {
        Properties list = new Properties();
        try (InputStream in = Files.newInputStream(journal)) {
            list.load(in);
            for (int i = 0; list.containsKey(i + ".file"); i++) {
                String target = list.getProperty(i + ".target");
                steps.add(new Step(
                        journal.resolveSibling(list.getProperty(i + ".file", "")),
                        target == null ? null : journal.resolveSibling(target)));
            }
        } catch (IllegalArgumentException e) {
            throw new IOException(journal + " is damaged", e);
        }
    }

    private static Path absolute(Path path) {
        return path.toAbsolutePath().normalize();
    }

    private static Path parent(Path path) {
        return Objects.requireNonNull(path.getParent());
    }
}
