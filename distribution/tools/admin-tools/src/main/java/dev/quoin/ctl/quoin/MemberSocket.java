package dev.quoin.ctl.quoin;

import dev.quoin.api.operations.AdminSocketAddress;
import dev.quoin.ctl.CommandException;
import dev.quoin.os.FailureText;
import dev.quoin.os.SystemFiles;
import dev.quoin.os.UnixSockets;
import java.io.IOException;
import java.net.ConnectException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Finds the socket of the member that the options name, or says why there is none. */
final class MemberSocket {
    static final String NAME = AdminSocketAddress.NAME;

    private static final String SAY_WHICH = "\nPass --data-dir DIR or set ETCD_DATA_DIR.";

    private MemberSocket() {}

    /**
     * The socket in the data directory of a running member.
     *
     * @param dataDirectory the member's, or the empty string: then the only one below {@code here}
     */
    static Path find(String dataDirectory, Path here) throws CommandException {
        Path file =
                dataDirectory.isEmpty() ? onlyOne(here) : Path.of(dataDirectory).resolve(NAME);
        try {
            if (isRunning(file)) {
                return file;
            }
        } catch (IOException e) {
            throw unreachable(file, e);
        }
        throw new CommandException("the member on " + directory(file) + " is not running (stale " + NAME
                + ")\nIf it is starting, try again in a moment. Otherwise start it, or pass another --data-dir.");
    }

    /** The path to connect to, which is a short one for a long path. */
    static Path address(Path file) {
        Path nowhere = SystemFiles.nullDevice();
        try {
            Path socket = AdminSocketAddress.resolve(directory(file));
            return Files.isSymbolicLink(file) || !Files.exists(socket) ? nowhere : socket;
        } catch (IOException e) {
            // Connecting fails, as it does for any member that is gone.
            return nowhere;
        }
    }

    private static Path directory(Path file) {
        return Objects.requireNonNull(file.toAbsolutePath().getParent());
    }

    private static boolean isRunning(Path file) throws IOException {
        if (Files.isSymbolicLink(file)) {
            // No member makes a link, and this one could lead to another member or another user's process.
            return false;
        }
        Path socket = AdminSocketAddress.resolve(directory(file));
        UnixSockets.checkAccess(socket);
        return isListening(socket);
    }

    private static boolean mayBeRunning(Path file) {
        try {
            return isRunning(file);
        } catch (IOException e) {
            return e instanceof AccessDeniedException;
        }
    }

    private static Path onlyOne(Path here) throws CommandException {
        List<Path> found = below(here);
        List<Path> listening = found.stream().filter(MemberSocket::mayBeRunning).toList();
        if (listening.size() > 1) {
            throw new CommandException("found several running members: " + listening + SAY_WHICH);
        }
        if (listening.size() == 1) {
            return listening.get(0);
        }
        if (found.size() == 1) {
            return found.get(0);
        }
        throw new CommandException("no running member found in the current directory" + SAY_WHICH);
    }

    private static List<Path> below(Path here) throws CommandException {
        List<Path> found = new ArrayList<>(List.of(here.resolve(NAME)));
        try (DirectoryStream<Path> directories = Files.newDirectoryStream(here, Files::isDirectory)) {
            directories.forEach(directory -> found.add(directory.resolve(NAME)));
        } catch (IOException e) {
            throw new CommandException(
                    "cannot list " + here.toAbsolutePath() + ": " + FailureText.of(e, here) + SAY_WHICH, e);
        }
        found.removeIf(file -> !Files.exists(file, LinkOption.NOFOLLOW_LINKS));
        return found;
    }

    /** Why a socket cannot be written to. */
    static CommandException unreachable(Path file, IOException reason) {
        if (reason instanceof AccessDeniedException) {
            return new CommandException(
                    "cannot open " + file + ": permission denied\nRun this command as the member's user.", reason);
        }
        return new CommandException(
                "no member is running on " + directory(file) + " (no " + NAME + ")\nCheck that"
                        + " it is running and that this is its --data-dir.",
                reason);
    }

    private static boolean isListening(Path socket) {
        try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            return channel.isConnected();
        } catch (ConnectException e) {
            return false;
        } catch (IOException e) {
            // Only a refused connection proves that no process listens; a denied one does not.
            return true;
        }
    }
}
