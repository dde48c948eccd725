package dev.quoin.etcdctl.cli;

import com.sun.jna.Library;
import com.sun.jna.Memory;
import com.sun.jna.Native;
import com.sun.jna.Pointer;
import dev.quoin.os.SystemFiles;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Starts a program by {@code posix_spawnp} on Linux. {@link ProcessBuilder} closes all descriptors but the standard ones, and
 * cannot pass bytes that are not UTF-8.
 */
final class NativeProcess {
    /** More than {@code posix_spawn_file_actions_t} takes in glibc and musl. */
    private static final int ACTIONS_BYTES = 512;

    private static final int EINTR = 4;
    private static final int SIGNAL_BITS = 0x7f;
    private static final int SIGNAL_EXIT = 128;

    /** The calls of the C library. */
    public interface Calls extends Library {
        int posix_spawn_file_actions_init(Pointer actions);

        int posix_spawn_file_actions_addclose(Pointer actions, int descriptor);

        int posix_spawn_file_actions_addopen(Pointer actions, int descriptor, String path, int flags, int mode);

        int posix_spawn_file_actions_destroy(Pointer actions);

        int posix_spawnp(
                int[] id, Pointer file, Pointer actions, @Nullable Pointer attributes, Pointer argv, Pointer envp);

        int waitpid(int id, int[] status, int options);

        String strerror(int error);
    }

    private NativeProcess() {}

    /**
     * Returns the exit code as {@link Process} does.
     *
     * @param inherited the numbers of the descriptors to keep open, besides standard output and error
     * @throws LinkageError where no native code can be loaded
     */
    static int run(
            List<String> command, List<String> environment, List<String> inherited, Consumer<ProcessHandle> started)
            throws IOException {
        Calls libc = Native.load("c", Calls.class);
        int[] id = new int[1];
        try (Memory actions = new Memory(ACTIONS_BYTES);
                Memory argv = array(command);
                Memory envp = array(environment)) {
            libc.posix_spawn_file_actions_init(actions);
            libc.posix_spawn_file_actions_addopen(actions, 0, "/dev/null", 0, 0);
            try (DirectoryStream<Path> open = Files.newDirectoryStream(SystemFiles.proc("self/fd"))) {
                for (Path descriptor : open) {
                    String number = String.valueOf(descriptor.getFileName());
                    if (Integer.parseInt(number) > 2 && !inherited.contains(number)) {
                        libc.posix_spawn_file_actions_addclose(actions, Integer.parseInt(number));
                    }
                }
            }
            int error = libc.posix_spawnp(id, argv.getPointer(0), actions, null, argv, envp);
            libc.posix_spawn_file_actions_destroy(actions);
            if (error != 0) {
                throw new IOException("Cannot run program \"" + command.get(0) + "\": " + libc.strerror(error));
            }
        }
        ProcessHandle.of(id[0]).ifPresent(started);
        int[] status = new int[1];
        while (libc.waitpid(id[0], status, 0) < 0) {
            int error = Native.getLastError();
            if (error != EINTR) {
                throw new IOException("wait: " + libc.strerror(error));
            }
        }
        int signal = status[0] & SIGNAL_BITS;
        return signal == 0 ? (status[0] >> 8) & 0xff : SIGNAL_EXIT + signal;
    }

    /** A null-terminated array of pointers, followed by the strings that they point to. */
    private static Memory array(List<String> texts) throws IOException {
        if (texts.stream().anyMatch(text -> text.indexOf(0) >= 0)) {
            throw new IOException("an argument or a variable contains a zero byte");
        }
        List<byte[]> strings = texts.stream()
                .map(text -> Utf8.bytes(text + "\0").toByteArray())
                .toList();
        long offset = (strings.size() + 1L) * Native.POINTER_SIZE;
        Memory memory = new Memory(
                offset + strings.stream().mapToLong(bytes -> bytes.length).sum());
        memory.clear();
        for (int i = 0; i < strings.size(); i++) {
            byte[] bytes = strings.get(i);
            memory.write(offset, bytes, 0, bytes.length);
            memory.setPointer((long) i * Native.POINTER_SIZE, memory.share(offset));
            offset += bytes.length;
        }
        return memory;
    }
}
