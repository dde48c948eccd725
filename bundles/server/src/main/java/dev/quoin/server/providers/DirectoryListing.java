package dev.quoin.server.providers;

import dev.quoin.api.storage.DirectoryContents;
import dev.quoin.common.datadir.DataLayout;
import dev.quoin.server.config.DataDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Sorts the files of a data directory for a {@link DirectoryInspector}. It lists past the {@code Disk}, whose paths are the file system's. */
public final class DirectoryListing {

    private static final String SET_ASIDE = ".*\\.(imported|set-aside|refused|broken)";

    /** The directories that were kept in the data directory, or in a separate WAL directory. */
    private static final String KEPT = "(member|wal)\\.(set-aside|given-up-.*|before-.*)";

    /** The files that must be readable without a provider, and those that a start deletes unread. */
    private static final String UNREAD = DataLayout.PROVIDERS + "|" + DataLayout.LISTED_AS + "|.*\\"
            + DataLayout.REQUIRED_SUFFIX + "|tmp.*|db\\.tmp.*|.*\\.(tmp|part|tee)";

    private static final String STORE = ".+-[0-9]+";

    private static final Pattern DATA =
            Pattern.compile("[0-9a-f]{16}(-[0-9a-f]{16})?\\.(wal|snap|checkpoint|snap\\.db)");

    private DirectoryListing() {}

    /**
     * Returns the store, WAL segments, snapshots and checkpoints, but no file that somebody else has put beside them. While there are
     * several stores it returns none, because one of them may be half created or half deleted.
     */
    public static DirectoryContents replacedByRewrite(DataDirectory directory) throws IOException {
        DirectoryContents all = of(directory);
        List<Path> data = all.files().stream()
                .filter(file -> DATA.matcher(String.valueOf(file.getFileName())).matches())
                .toList();
        return new DirectoryContents(data, all.stores().size() == 1 ? all.stores() : List.of(), List.of());
    }

    /** Returns what a directory holds. It need not exist. */
    public static DirectoryContents of(DataDirectory directory) throws IOException {
        List<Path> files = new ArrayList<>();
        List<Path> stores = new ArrayList<>();
        List<Path> setAside = new ArrayList<>();
        for (Path parent : new LinkedHashSet<>(
                List.of(directory.root(), directory.wal(), directory.snap(), directory.backend()))) {
            boolean isMembers = parent.equals(directory.snap()) || parent.equals(directory.backend());
            for (String name : new TreeSet<>(ProviderFiles.names(parent))) {
                Path path = parent.resolve(name);
                if (name.matches(isMembers ? SET_ASIDE : KEPT + "|.*\\.wal\\.broken")) {
                    setAside.add(path);
                } else if (parent.equals(directory.backend()) && name.matches(STORE)) {
                    stores.add(path);
                } else if ((isMembers ? !name.matches(UNREAD) : name.endsWith(".wal")) && Files.isRegularFile(path)) {
                    files.add(path);
                }
            }
        }
        return new DirectoryContents(files, stores, setAside);
    }
}
