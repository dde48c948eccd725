package dev.quoin.server.integrity;

import dev.quoin.api.env.Disk;
import dev.quoin.server.config.DataDirectory;
import dev.quoin.server.config.MarkerFile;
import java.io.IOException;
import java.util.Optional;

/**
 * The note in a member's directory that its data is wrong: {@code member/snap/fenced}, one line for a person. It is there
 * until the backend has been replaced by another member's.
 */
public final class FenceMarker {

    /** The note's name in the directory of the snapshots. */
    static final String NAME = "fenced";

    private final MarkerFile note;

    public FenceMarker(DataDirectory directory, Disk disk) {
        this.note = new MarkerFile(disk, directory.snap(), NAME);
    }

    /** Why this member is fenced; empty where it is not. */
    public Optional<String> reason() throws IOException {
        return note.read();
    }

    /** Leaves the note, durably. May block. */
    public void raise(String reason) throws IOException {
        note.write(reason);
    }

    /** Takes the note away, durably. */
    public void lift() throws IOException {
        note.delete();
    }
}
