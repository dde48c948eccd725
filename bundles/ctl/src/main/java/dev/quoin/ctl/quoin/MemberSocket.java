package dev.quoin.ctl.quoin;

import dev.quoin.ctl.CommandException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.AccessMode;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Finds the socket of the member that the options name, or says why there is none. */
final class MemberSocket {
    static final String NAME = "quoin.sock";

    /** What the JDK takes on Linux; other systems take a few bytes less. */
    private static final int PATH_BYTES_MAX = 106;

    private static final String SAY_WHICH = "\nPass --data-dir DIR or set ETCD_DATA_DIR.";

    private MemberSocket() {}

    /** {@code dataDirectory} is the member's, or the empty string: then the only one below {@code here}. */
    static Path find(String dataDirectory, Path here) throws CommandException {
        Path socket =
                dataDirectory.isEmpty() ? onlyOne(here) : Path.of(dataDirectory).resolve(NAME);
        checkAccess(socket);
        checkLength(socket);
        if (!isListening(socket)) {
            throw new CommandException(
                    "the member on " + socket.toAbsolutePath().getParent() + " is not running" + " (stale " + NAME
                            + ")\nStart it, or pass another --data-dir.");
        }
        return socket;
    }

    private static Path onlyOne(Path here) throws CommandException {
        List<Path> found = below(here);
        List<Path> listening = found.stream().filter(MemberSocket::isListening).toList();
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
        List<Path> found = new ArrayList<>();
        if (Files.exists(here.resolve(NAME))) {
            found.add(here.resolve(NAME));
        }
        try (DirectoryStream<Path> directories = Files.newDirectoryStream(here, Files::isDirectory)) {
            for (Path directory : directories) {
                if (Files.exists(directory.resolve(NAME))) {
                    found.add(directory.resolve(NAME));
                }
            }
        } catch (IOException e) {
            throw new CommandException("cannot list " + here.toAbsolutePath() + ": " + e.getMessage(), e);
        }
        return found;
    }

    private static void checkAccess(Path socket) throws CommandException {
        try {
            socket.getFileSystem().provider().checkAccess(socket, AccessMode.WRITE);
        } catch (IOException e) {
            throw unreachable(socket, e);
        }
    }

    /** Why a socket cannot be written to. */
    static CommandException unreachable(Path socket, IOException reason) throws CommandException {
        if (reason instanceof AccessDeniedException) {
            return new CommandException(
                    "cannot open " + socket + ": permission denied\nRun this command as the member's user.", reason);
        }
        // A member that was told the absolute path could not open one.
        checkLength(socket.toAbsolutePath());
        return new CommandException(
                "no member is running on " + socket.toAbsolutePath().getParent() + " (no " + NAME + ")\nCheck that"
                        + " it is running and that this is its --data-dir.",
                reason);
    }

    private static void checkLength(Path socket) throws CommandException {
        int length = socket.toString().getBytes(StandardCharsets.UTF_8).length;
        if (length > PATH_BYTES_MAX) {
            throw new CommandException("the path " + socket + " is too long for a socket (" + length
                    + " bytes; the limit is " + PATH_BYTES_MAX + ")\nStart the member with a shorter or a relative"
                    + " --data-dir, and pass the same one here.");
        }
    }

    private static boolean isListening(Path socket) {
        try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            return channel.isConnected();
        } catch (ConnectException e) {
            return false;
        } catch (IOException e) {
            // Only a refused connection says that nobody is there: one that is not allowed does not.
            return true;
        }
    }
}
