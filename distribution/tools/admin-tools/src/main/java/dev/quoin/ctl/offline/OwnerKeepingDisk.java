package dev.quoin.ctl.offline;

import dev.quoin.api.env.DiskFile;
import dev.quoin.env.LocalDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Hands root's files to the member's user as the work goes on, because a tool that is killed does nothing at its exit. The member can then
 * delete what was unfinished, and open what a rename has put into effect, also if a storage engine created it.
 */
final class OwnerKeepingDisk extends LocalDisk {
    private final List<Runnable> actions = new CopyOnWriteArrayList<>();

    void restoreOwnersWith(Runnable action) {
        actions.add(action);
    }

    @Override
    public DiskFile create(Path file) throws IOException {
        DiskFile created = super.create(file);
        actions.forEach(Runnable::run);
        return created;
    }

    @Override
    public void createDirectories(Path directory) throws IOException {
        super.createDirectories(directory);
        actions.forEach(Runnable::run);
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        actions.forEach(Runnable::run);
        super.rename(from, to);
    }
}
