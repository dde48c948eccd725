package dev.quoin.ctl.etcdutl;

import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.StateStore;
import dev.quoin.ctl.CommandException;
import dev.quoin.ctl.Commands;
import dev.quoin.ctl.offline.DirectoryOptions;
import dev.quoin.ctl.offline.OfflineMember;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "defrag",
        description = {
            "Defragments the database of a stopped member.",
            "It needs free space for one copy of the live data. For a running member, use 'etcdctl defrag'."
        })
final class DefragCommand extends OfflineCommand {
    @Mixin
    private DirectoryOptions directories = new DirectoryOptions();

    @Override
    void run() throws IOException, CommandException {
        OfflineMember member = directories.member();
        try {
            defragment(member.requireReadable(), progress(), err()::println);
            // The words of etcd's log, for which scripts look.
            err().println("finished defragmenting directory " + member.dataDirectory());
        } catch (IOException | CommandException e) {
            throw new CommandException(
                    "Failed to defragment etcd data[" + member.dataDirectory() + "] (" + Commands.message(e) + ")", e);
        }
    }

    static void defragment(OfflineMember member, Progress progress, Consumer<String> notes)
            throws IOException, CommandException {
        if (!Databases.isQuoin(member)) {
            rewriteFile(member, progress);
            return;
        }
        StateStore store = StoredState.plan(member, false).store();
        if (store == null) {
            notes.accept("The backend is in memory: there is nothing to defragment.");
            return;
        }
        try (store) {
            store.defragment(Long.MAX_VALUE, progress.step("Records copied:", 0));
        }
    }

    private static void rewriteFile(OfflineMember member, Progress progress) throws IOException, CommandException {
        Path file = Databases.etcdFile(member);
        if (!member.disk().exists(file)) {
            throw new NoSuchFileException(file.toString());
        }
        if (member.logs().exists(member.walDirectory())) {
            try (StoppedMember stopped = StoppedMember.open(member)) {
                stopped.commit(new EditedDatabase(stopped.database()), progress);
            }
            return;
        }
        requireUnlocked(member, file);
        try (BackendSnapshot database = member.images().read(file)) {
            Databases.replace(member, file, database, new EditedDatabase(database), progress);
        }
    }

    /** With the WAL elsewhere, only bbolt's flock(2) shows that etcd is running, and Java cannot test that kind of lock. */
    private static void requireUnlocked(OfflineMember member, Path file) throws CommandException {
        try {
            Process probe = new ProcessBuilder(
                            "flock", "-n", file.toAbsolutePath().toString(), "true")
                    .inheritIO()
                    .start();
            if (probe.onExit().join().exitValue() != 0) {
                throw StoppedMember.inUse(member);
            }
        } catch (IOException e) {
            throw new CommandException("cannot tell whether the member is running: pass its --wal-dir", e);
        }
    }
}
