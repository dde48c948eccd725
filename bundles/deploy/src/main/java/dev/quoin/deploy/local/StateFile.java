package dev.quoin.deploy.local;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.common.file.AtomicFile;
import dev.quoin.deploy.format.DeployException;
import dev.quoin.deploy.format.Json;
import dev.quoin.deploy.rollout.LocalState;
import dev.quoin.deploy.rollout.StateStore;
import dev.quoin.os.FailureText;
import dev.quoin.os.FileModes;
import dev.quoin.os.FileOperations;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;

/** Keeps the state in the file {@code state.json}. */
public final class StateFile implements StateStore {
    private final Path directory;
    private final Path file;
    private final Services services;
    private volatile LocalState state = LocalState.NEW;

    /** Reads the file. A damaged one is an error, since ignoring it would forget which documents are too old. */
    public StateFile(Path directory, Services services) throws DeployException {
        this.directory = directory;
        this.file = directory.resolve("state.json");
        this.services = services;
        try {
            if (!Files.notExists(file)) {
                state = Json.read(Files.readString(file), LocalState.class);
            }
        } catch (IOException | DeployException e) {
            throw new DeployException(
                    "cannot read " + file + " (" + FailureText.of(e, file)
                            + "); if it is damaged, delete it, and the member takes the deployment from the cluster",
                    e);
        }
    }

    @Override
    public LocalState get() {
        return state;
    }

    @Override
    public void save(LocalState next) throws IOException {
        services.requireRunning();
        Files.createDirectories(directory, FileModes.ownerOnlyDirectory(directory));
        AtomicFile.write(
                file,
                directory.resolve("state.json.part"),
                out -> Channels.newOutputStream(out).write(Json.write(next).getBytes(UTF_8)));
        FileOperations.syncDirectory(directory);
        if (state.equals(LocalState.NEW)) {
            FileOperations.syncDirectory(directory.resolve(".."));
        }
        state = next;
    }
}
