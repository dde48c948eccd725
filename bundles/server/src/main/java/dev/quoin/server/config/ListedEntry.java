package dev.quoin.server.config;

import dev.quoin.common.datadir.DataLayout;
import dev.quoin.common.file.AtomicFile;
import dev.quoin.os.FileModes;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * The file with the member's entry of {@code --members}. The launcher takes the member's URLs from it once the list lacks its name. No
 * provider runs by then, so the file does not pass through the {@code Disk}.
 */
public final class ListedEntry {

    private ListedEntry() {}

    /** Records the entry, if the list has one. */
    public static void record(MemberOptions options) throws IOException {
        String url = options.listedUrls().get(options.name());
        if (url == null) {
            return;
        }
        Path snap = options.directory().snap();
        Path file = snap.resolve(DataLayout.LISTED_AS);
        byte[] entry = (options.name() + "=" + url + "\n").getBytes(StandardCharsets.UTF_8);
        if (!Files.exists(file) || !Arrays.equals(Files.readAllBytes(file), entry)) {
            AtomicFile.write(
                    file,
                    snap.resolve(DataLayout.LISTED_AS + ".tmp"),
                    out -> Channels.newOutputStream(out).write(entry),
                    FileModes.ownerOnlyFile(file));
            AtomicFile.syncDirectory(snap);
        }
    }
}
